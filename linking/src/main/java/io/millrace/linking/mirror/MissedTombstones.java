package io.millrace.linking.mirror;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionLink;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/// Detects that a mirror of a compacted topic may keep deleted keys: it was interrupted for longer
/// than `delete.retention.ms`, and the source has since compacted records that it never received.
final class MissedTombstones {

  private MissedTombstones() {}

  static boolean arePossible(
      MirrorPartition mirror,
      long offset,
      FetchedPartition fetched,
      ByteBuffer records,
      long nowNanos) {
    if (!(mirror.link.position() instanceof PartitionLink.Position log)
        || log.endOffset() != offset) {
      return false;
    }
    if (!log.config().compact() || log.startOffset() == offset) {
      mirror.uninterrupted = true;
      return false;
    }
    if (!hasGap(offset, fetched, records)) {
      return false;
    }
    long interruptedMs =
        mirror.interruptedMs(nowNanos) instanceof Long known ? known : ageMs(mirror.partition);
    mirror.uninterrupted = interruptedMs <= log.config().compaction().tombstoneMs();
    return !mirror.uninterrupted;
  }

  /// The age of the newest record, which bounds an interruption that this process has not seen.
  private static long ageMs(Partition partition) {
    AtomicLong age = new AtomicLong();
    partition.query(-1, (log, _) -> age.set(log.nowMs() - log.maxTimestamp().timestampMs()));
    return age.get();
  }

  private static boolean hasGap(long offset, FetchedPartition fetched, ByteBuffer records) {
    long expected = offset;
    int end = fetched.recordsAt + fetched.recordsLength;
    records.clear();
    for (int at = fetched.recordsAt;
        BatchFraming.sizeAt(records, at, end) >= BatchHeader.SIZE;
        at += BatchHeader.sizeInBytes(records, at)) {
      expected += BatchHeader.recordCount(records, at);
      if (BatchHeader.lastOffset(records, at) >= expected) {
        return true;
      }
    }
    return false;
  }
}
