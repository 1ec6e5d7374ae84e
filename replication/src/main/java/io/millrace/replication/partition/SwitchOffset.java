package io.millrace.replication.partition;

import java.util.Objects;

/// The first offset of a promoted partition that was not mirrored. Used by the leader under the
/// partition's guard.
///
/// The leader epochs give an upper bound: it rises when the first local records are deleted, and in
/// a log that was copied after their compaction. The recorded offset is too high after an unclean
/// election has lost mirrored records. So the lower of the two applies.
record SwitchOffset(Replica replica) {

  /// For reports; -1 if unknown.
  long known() {
    long bound = upperBound();
    boolean exact = hasMirroredEpoch() && !replica.log.config().compact();
    // The promotion has recorded the high watermark, but its first leader knows the log end.
    if (bound == 0 || (exact && replica.state.leaderEpoch() == firstLocalEpoch())) {
      return bound;
    }
    long recorded = replica.linkLimits.recordedSwitchOffset();
    if (recorded >= 0) {
      return Math.min(recorded, bound);
    }
    return exact ? bound : -1;
  }

  /// Producer state below this offset is inherited. Every mirrored batch in the log lies below it.
  long inheritedBelow() {
    long offset = hasMirroredEpoch() ? -1 : known();
    return offset < 0 ? upperBound() : offset;
  }

  private long upperBound() {
    return replica.log.epochs().startOffsetFor(firstLocalEpoch(), replica.log.logEndOffset());
  }

  private boolean hasMirroredEpoch() {
    return replica.log.epochs().epochBefore(firstLocalEpoch()) >= 0;
  }

  private int firstLocalEpoch() {
    return Objects.requireNonNull(replica.linked).sinceLeaderEpoch();
  }
}
