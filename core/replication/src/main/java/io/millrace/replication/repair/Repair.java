package io.millrace.replication.repair;

import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.partition.Partition;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of one corrupt range in [CorruptionRepairs].
final class Repair {

  private static final int PIECE_BYTES = 1 << 20;

  final Partition partition;
  CorruptRange range;
  final Deque<Integer> sources = new ArrayDeque<>();

  /// A replica did not answer, which may have it.
  boolean unheard;

  /// A source has responded that it is still loading the records, so the next round needs no
  /// backoff.
  boolean sourceIsLoading;

  /// What a replica has in place of the very same bytes, while it is asked for that.
  @Nullable RangeCopy copy;

  int failures;

  /// Whether it is asked for as the leader that its followers know.
  boolean asLeader;

  Repair(Partition partition, CorruptRange range) {
    this.partition = partition;
    this.range = range;
  }

  void dropCopy() {
    if (copy != null) {
      copy.batches().release();
      copy = null;
    }
  }

  long nextOffset() {
    return copy == null ? range.firstOffset() : copy.next();
  }

  int nextBytes() {
    return copy == null ? Math.min(range.length(), PIECE_BYTES) : PIECE_BYTES;
  }

  /// Not where its records are deleted meanwhile.
  boolean isNeeded() {
    return partition.corruption().contains(range)
        && range.nextOffset() > partition.logStartOffset();
  }

  boolean isAbandoned() {
    return partition.corruption().isAbandoned(range);
  }

  /// Whether a source's error means that it has no copy. A replica that waits for the same repair
  /// responds like one whose disk is offline, so only the operator can end that wait.
  boolean isFinal(Errors error) {
    return error == Errors.CORRUPT_MESSAGE
        || error == Errors.OFFSET_OUT_OF_RANGE
        || (error == Errors.KAFKA_STORAGE_ERROR && isAbandoned());
  }

  Unrepaired unrepaired() {
    return new Unrepaired(
        partition.topicPartition(), range.firstOffset(), range.nextOffset() - 1, range.lost());
  }

  boolean isFor(Partition of, CorruptRange found) {
    return partition == of
        && range.segmentOffset() == found.segmentOffset()
        && range.endPosition() == found.endPosition();
  }
}
