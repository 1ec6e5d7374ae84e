/// Loads a coordinator shard: its log is read in slices and replayed without blocking a loop.
///
/// **Loading skips superseded commits.** `__consumer_offsets` may hold ten million commits for a
/// few thousand keys, and each replay costs 0.5 to 1 µs. A worker reads a window of the log and
/// compares keys in place. Compaction would remove the same records, so Kafka's replay tolerates
/// their absence. This applies only outside transactions and below the high watermark: an
/// uncommitted record must not hide a committed one.
///
/// **Windows are decoded on the loop.** Decoded on workers, they survive young collections, which
/// costs more than it saves.
@NullMarked
package io.millrace.coordination.replay;

import org.jspecify.annotations.NullMarked;
