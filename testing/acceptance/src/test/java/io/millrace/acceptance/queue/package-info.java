/// Share groups, with Kafka's share consumer and tools.
@NullMarked
package io.millrace.acceptance.queue;

import org.jspecify.annotations.NullMarked;
