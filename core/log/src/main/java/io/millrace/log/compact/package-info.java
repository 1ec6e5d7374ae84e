/// Compaction (`cleanup.policy=compact`): of each key the last record stays.
///
/// [io.millrace.log.compact.Compactor] finds the log that is worth it most, again and again;
/// [io.millrace.log.compact.LogCompaction] notes where each key was written last
/// ([io.millrace.log.compact.KeyOffsets]) and writes the log's segments anew without what came
/// before. Offsets stay as they are, so that there are gaps. Reading and writing is done on
/// workers, without any log's guard; under it, new segments take the place of the old ones
/// ([io.millrace.log.Compactable]).
///
/// Which records of a batch stay, and what becomes of the batch, is written by Kafka's
/// `MemoryRecords`; the rules are those of KIP-58, KIP-354 and KIP-534.
@NullMarked
package io.millrace.log.compact;

import org.jspecify.annotations.NullMarked;
