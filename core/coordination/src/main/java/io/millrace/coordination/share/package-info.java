/// Kafka's share coordinator, which stores the state of share groups, and the clients that call it.
@NullMarked
package io.millrace.coordination.share;

import org.jspecify.annotations.NullMarked;
