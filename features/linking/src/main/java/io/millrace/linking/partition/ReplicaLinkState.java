package io.millrace.linking.partition;

import io.millrace.replication.policy.GuardedReplica;

/// What a link has learned about one replica since the broker started, as opposed to the metadata.
final class ReplicaLinkState {

  long leaseEndNanos = Long.MIN_VALUE;

  /// The source has confirmed a mirror's compaction settings for the records below this offset.
  long confirmedBelow;

  /// See [PartitionLink#limitReads]. It holds only in `readLimitEpoch`.
  long readLimit = Long.MAX_VALUE;

  int readLimitEpoch = -1;

  /// A bound of the switch offset that is known to follow a gap, so that periodic calls do not read
  /// the log again.
  long boundAfterGap = -1;

  /// One check per leader epoch suffices, because a follower then reads without interruption.
  int tombstonesCheckedEpoch = -1;

  /// The [LinkConstraints#newCopyMs] that this log is known not to predate.
  long checkedCopyMs;

  static ReplicaLinkState of(GuardedReplica replica) {
    return replica.attachment(ReplicaLinkState.class, ReplicaLinkState::new);
  }
}
