/// Calls of Kafka's admin client, with deadlines and with remedies for errors.
@NullMarked
package io.millrace.toolkit.client;

import org.jspecify.annotations.NullMarked;
