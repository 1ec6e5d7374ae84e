package io.millrace.linking.partition;

import io.millrace.linking.cut.PartitionCut;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.replication.policy.GuardedReplica;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What a topic's role in a link, its closed cut and its lease mean for one of its replicas.
///
/// @param topic null unless the topic is part of a link
record LinkLimits(@Nullable LinkedTopic topic, LinkConstraints constraints) {

  private static final LinkLimits NONE = new LinkLimits(null, LinkConstraints.NONE);

  /// Those of the replica's current policy, if its topic is part of a link.
  static LinkLimits of(GuardedReplica replica) {
    return replica.policy().history() instanceof LinkedHistory history ? history.limits() : NONE;
  }

  boolean isMirror() {
    return topic != null && topic.isMirror();
  }

  boolean isReadOnly() {
    return topic != null && topic.mode() != Mode.WRITABLE;
  }

  /// -1 unless the topic is part of a link.
  int sinceLeaderEpoch() {
    return topic == null ? -1 : topic.sinceLeaderEpoch();
  }

  /// Whether the partition was a mirror, and has reached a leader epoch in which it is none.
  boolean isPromoted(GuardedReplica replica) {
    return !isMirror() && sinceLeaderEpoch() > 0 && replica.leaderEpoch() >= sinceLeaderEpoch();
  }

  /// The error for a producer, or NONE. It is retriable while the producer may find the partition
  /// writable soon, here or in another cluster.
  Errors writeError(GuardedReplica replica) {
    if (topic == null) {
      return Errors.NONE;
    }
    return switch (topic.mode()) {
      case MIRROR, FENCED -> LinkedAppends.decideRefusal(topic, false);
      // A new partition waits for a leader epoch that the former primary cannot have used.
      case WRITABLE ->
          replica.leaderEpoch() < topic.sinceLeaderEpoch()
              ? Errors.NOT_LEADER_OR_FOLLOWER
              : Errors.NONE;
    };
  }

  /// A read-only topic needs no lease to end its transactions.
  boolean lacksLease(GuardedReplica replica) {
    return constraints.lease() != null
        && !isReadOnly()
        && replica.nanos() >= ReplicaLinkState.of(replica).leaseEndNanos;
  }

  @Nullable PartitionCut cut(GuardedReplica replica) {
    return constraints.cuts().get(replica.id().partition());
  }

  /// From now on the link appends nothing, not even a response that was in flight.
  boolean cutIsFinal() {
    return constraints.cutIsFinal();
  }

  /// Whether the failover commits the transaction that is open from this offset.
  boolean commits(GuardedReplica replica, long producerId, long firstOffset) {
    return cut(replica) instanceof PartitionCut cut
        && firstOffset < cut.offset()
        && cut.committing().contains(producerId);
  }

  /// -1 if the metadata has none.
  long recordedSwitchOffset(GuardedReplica replica) {
    return constraints.switchOffsets().getOrDefault(replica.id().partition(), -1L);
  }
}
