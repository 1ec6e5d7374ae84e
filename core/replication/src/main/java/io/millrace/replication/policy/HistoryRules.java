package io.millrace.replication.policy;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.epoch.EpochsView;
import io.millrace.log.history.Facts;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import java.nio.ByteBuffer;

/// The rules for a log that shares offsets and leader epochs with a log in another cluster: what
/// may be read, compacted and truncated. Methods that take a replica run under its guard.
public interface HistoryRules {

  /// Only this partition's leaders have ever assigned its offsets.
  HistoryRules LOCAL = new HistoryRules() {};

  /// Whether the leader copies an upstream log, with its offsets and leader epochs. The leader's
  /// log may then lag behind what clients have read, and the leader itself may truncate it.
  /// Constant within a leader epoch.
  default boolean copiesUpstream() {
    return false;
  }

  /// The leader epoch in which [#copiesUpstream] last changed; -1 unless [#isShared]. Records of
  /// earlier epochs may have been truncated on purpose.
  default int baseEpoch() {
    return -1;
  }

  /// Whether another cluster has, or had, a log with the same offsets.
  default boolean isShared() {
    return baseEpoch() >= 0;
  }

  /// Whether the records may have been compacted under an earlier `cleanup.policy`.
  default boolean wasCompacted() {
    return false;
  }

  /// The last stable offset does not pass this offset while transactional batches follow it.
  default long stableLimit(GuardedReplica replica) {
    return Long.MAX_VALUE;
  }

  /// Consumers get no records from this offset on, because the leader is about to truncate them.
  default long readLimit(GuardedReplica replica) {
    return Long.MAX_VALUE;
  }

  /// Records from this offset on are not compacted.
  default long compactionLimit(GuardedReplica replica) {
    return Long.MAX_VALUE;
  }

  /// The end of a leader epoch in this log.
  default EpochEnd endOfEpoch(EpochsView epochs, int epoch, long logEndOffset) {
    return epochs.endOffsetFor(epoch, logEndOffset);
  }

  /// The end of an epoch as it is reported to a follower or a consumer.
  default EpochEnd endForFetch(
      GuardedReplica replica, EpochEnd end, boolean follower, long fetchOffset) {
    return end;
  }

  /// Adds the other cluster's failovers and truncations to the facts that decide a truncation.
  default Facts amend(GuardedReplica replica, Facts local) {
    return local;
  }

  /// Whether a follower must restart at its leader's log start, although their epochs agree.
  default boolean mustCopyAgain(
      GuardedReplica replica, long fetchOffset, FetchedPartition fetched, ByteBuffer bytes) {
    return false;
  }

  /// May lower the offset to which the log is truncated.
  default long truncationTarget(GuardedReplica replica, CutPoint point, long target) {
    return target;
  }

  /// Whether the leader's own truncation to `target` invalidates all remote segments.
  default boolean invalidatesRemoteSegments(GuardedReplica replica, long target) {
    return false;
  }

  /// The log is being truncated, so offsets may come to hold other records.
  default void onTruncation(GuardedReplica replica) {}
}
