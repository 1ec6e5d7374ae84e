/// Where coordinator shards run: each pinned to one event loop, with the world's clock, timers and
/// workers behind Kafka's interfaces.
///
/// **A shard is pinned to one of its coordinator's loops,** of which there are up to four. That
/// costs two handoffs per request, but an assignor's step cannot be sliced, and must not delay
/// Produce or Fetch. Regular expressions run on workers, and loading takes steps of about 0.5 ms.
@NullMarked
package io.millrace.coordination.execution;

import org.jspecify.annotations.NullMarked;
