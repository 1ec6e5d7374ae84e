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
///
/// ## Lost files
///
/// **Lost bytes become a corrupt range.** `SegmentInventory` finds them by the folder's manifest.
/// The file is padded with zeros to its recorded size, and repaired in place. If the only replica
/// loses its last segment, those offsets become a corrupt range too, and appends continue after it.
///
/// **Without a manifest, a start looks for missing offsets between flushed segments**
/// (`OffsetGap`), as after an upgrade. They count as lost unless the topic's policy, the cleaner's
/// checkpoint or the adjacent segments show compaction.
///
/// **A log start offset that only absent files suggest is compared with the other replicas**
/// (`LogHead`, `HeadComparison`). Enabling tiering withdraws such an offset, and the leader then
/// searches the replicas for the earlier records. Retention leaves evidence: the checkpoint, the
/// manifest, renamed files (unless compaction may have left them) or the first leader epoch.
/// Without any, the offset is not checkpointed, and the log counts as not closed. If a fetch shows
/// that another replica has earlier records, the start offset is lowered and the gap becomes a
/// corrupt range. A leader does this before it responds, so the follower deletes nothing. A tiered
/// log may begin before its files, so there a lost first segment is recognized by its remaining
/// indexes. Without them, the leader finds a gap before its files, and asks the other replicas for
/// it (`ReplicaSearch`).
@NullMarked
package io.millrace.log;

import org.jspecify.annotations.NullMarked;
