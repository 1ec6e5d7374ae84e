package io.millrace.linking.partition;

import io.millrace.log.LogRead;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.replication.policy.GuardedReplica;

/// The first offset of a promoted partition that was not mirrored. Used by the leader under the
/// partition's guard.
///
/// The leader epochs give an upper bound: it rises when the first local records are deleted, and in
/// a log that was copied after their compaction. The recorded offset is too high after an unclean
/// election has lost mirrored records. So the lower of the two applies.
record SwitchOffset(GuardedReplica replica, LinkLimits limits) {

  /// For reports; -1 if unknown. May read the log while no offset is recorded.
  long known() {
    long bound = upperBound();
    // The promotion has recorded the high watermark, but its first leader knows the log end.
    if (bound == 0 || (replica.leaderEpoch() == firstLocalEpoch() && tookOverAt(bound))) {
      return bound;
    }
    long recorded = limits.recordedSwitchOffset(replica);
    if (recorded >= 0) {
      return Math.min(recorded, bound);
    }
    return tookOverAt(bound) || followsMirroredBatch(bound) ? bound : -1;
  }

  /// Producer state below this offset is inherited. Every mirrored batch in the log lies below it.
  long inheritedBelow() {
    long bound = upperBound();
    long recorded = hasMirroredEpoch() ? -1 : limits.recordedSwitchOffset(replica);
    return recorded < 0 ? bound : Math.min(recorded, bound);
  }

  /// Ends a mirrored epoch at the recorded offset if only a gap follows. A former primary whose
  /// whole tail lies in that gap would not see its divergence otherwise.
  EpochEnd limit(EpochEnd end, long fetchOffset) {
    if (end.epoch() >= firstLocalEpoch()) {
      return end;
    }
    long recorded = limits.recordedSwitchOffset(replica);
    return recorded >= replica.log().localStartOffset()
            && recorded < Math.min(fetchOffset, end.endOffset())
            && replica.log().read(recorded, 0, end.endOffset(), false).equals(LogRead.EMPTY)
        ? new EpochEnd(end.epoch(), recorded)
        : end;
  }

  /// Ends a deleted mirrored epoch at the recorded offset, instead of the log start. A follower
  /// that has missed the failover would take its undone records for trimmed ones otherwise, and
  /// keep them in the trash in place of those.
  EpochEnd limitDeleted(EpochEnd end) {
    if (end.epoch() >= firstLocalEpoch() || end.endOffset() > replica.log().logStartOffset()) {
      return end;
    }
    long recorded = limits.recordedSwitchOffset(replica);
    return recorded >= 0 && recorded < end.endOffset() ? new EpochEnd(end.epoch(), recorded) : end;
  }

  /// Whether the log ended at the bound, with a mirrored batch, when this leader's epoch began.
  private boolean tookOverAt(long bound) {
    return hasMirroredEpoch() && replica.leaderEpochStart() == bound;
  }

  /// A gap may have held local records, whatever `cleanup.policy` is now.
  private boolean followsMirroredBatch(long bound) {
    ReplicaLinkState state = ReplicaLinkState.of(replica);
    if (!hasMirroredEpoch() || bound == state.boundAfterGap) {
      return false;
    }
    // A read of zero bytes only reports whether the range has a batch.
    LogRead read = replica.log().read(bound - 1, 0, bound, false);
    if (read.equals(LogRead.EMPTY)) {
      state.boundAfterGap = bound;
    }
    return read.equals(LogRead.FULL);
  }

  private long upperBound() {
    return replica.log().epochs().startOffsetFor(firstLocalEpoch(), replica.log().logEndOffset());
  }

  private boolean hasMirroredEpoch() {
    int earliest = replica.log().epochs().earliestEpoch();
    return earliest >= 0 && earliest < firstLocalEpoch();
  }

  private int firstLocalEpoch() {
    return limits.sinceLeaderEpoch();
  }
}
