package io.millrace.linking.mirror;

import io.millrace.linking.partition.PartitionLink;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.partition.Partition;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/// Detects that a mirror of a compacted topic may keep deleted keys: it was interrupted for longer
/// than `delete.retention.ms`, and the source has since compacted records that it never received.
final class MissedTombstones {

  private MissedTombstones() {}

  /// By how much the interruption exceeded `delete.retention.ms`; 0 if no tombstone was missed.
  static long overdueMs(
      MirrorPartition mirror,
      long offset,
      FetchedPartition fetched,
      ByteBuffer records,
      MirrorShard shard) {
    if (!(mirror.link.position() instanceof PartitionLink.Position log)
        || log.endOffset() != offset) {
      return 0;
    }
    if (!mirror.link.mayBeCompacted() || log.startOffset() == offset) {
      mirror.uninterrupted = true;
      return 0;
    }
    if (!fetched.hasGapFrom(offset, records)) {
      return 0;
    }
    long interruptedMs =
        mirror.interruptedMs(shard.nanos()) instanceof Long known
            ? known
            : Math.min(shard.sinceCaughtUpMs(mirror), ageMs(mirror.partition));
    long overdueMs = Math.max(0, interruptedMs) - log.config().compaction().tombstoneMs();
    mirror.uninterrupted = overdueMs <= 0;
    return Math.max(0, overdueMs);
  }

  /// The age of the newest record, which also bounds an interruption that this process has not
  /// seen.
  private static long ageMs(Partition partition) {
    AtomicLong age = new AtomicLong();
    partition.query(-1, (log, _) -> age.set(log.nowMs() - log.maxTimestamp().timestampMs()));
    return age.get();
  }
}
