/// One partition's log in Kafka's files: appends, reads, flushes, retention, truncation, recovery
/// after a crash, and repair.
///
/// | package | what lives there |
/// |---|---|
/// | `config` | a topic's settings |
/// | `append` | checks of batches before they are written |
/// | `segment` | one segment: its batches and its indexes |
/// | `producer` | idempotence and open transactions |
/// | `writeback` | appends reach the device early, and writers that outrun it wait |
/// | `epoch` | where each leader epoch began |
/// | `codec` | compressed batches are opened |
/// | `format` | the bytes of batches and small files |
/// | `shutdown` | how the last process ended, and what a start may trust |
/// | `hosted` | a log with its directory and its owner |
/// | `compact` | compaction |
/// | `inspect` | the files of a stopped node, as `millrace doctor` shows them |
///
/// [PartitionLog] is the entrance. It is mutable, used behind its owner's guard, and allocates
/// nothing per record. Features get its [LogView]. Each part of its state has one owner:
///
/// | owner | state |
/// |---|---|
/// | [LogOffsets] | start and end offsets |
/// | [FlushProgress] | the recovery point, and the journal's coverage |
/// | [CleanupBounds] | the progress of compaction and tiering |
/// | [LogFolder] | path, topic id, unsynced directory entries |
/// | [LogDamage] | corrupt ranges that block appends |
///
/// Called by `metadata` (Raft's log), `replication` (partitions) and `server` (assembly). Uses only
/// `runtime` and the vocabulary of kafka-clients.
@NullMarked
package io.millrace.log;

import org.jspecify.annotations.NullMarked;
