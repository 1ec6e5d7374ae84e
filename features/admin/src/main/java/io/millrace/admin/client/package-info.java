/// Access to a cluster through Kafka's clients, and the failures of management calls.
@NullMarked
package io.millrace.admin.client;

import org.jspecify.annotations.NullMarked;
