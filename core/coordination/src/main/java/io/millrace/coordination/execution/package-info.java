/// Where coordinator shards run: each pinned to one event loop, with the world's clock, timers and
/// workers behind Kafka's interfaces.
@NullMarked
package io.millrace.coordination.execution;

import org.jspecify.annotations.NullMarked;
