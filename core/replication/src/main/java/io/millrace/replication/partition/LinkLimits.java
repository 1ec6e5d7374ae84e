package io.millrace.replication.partition;

import io.millrace.metadata.link.LinkConstraints;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.PartitionCut;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies the closed cut and the lease of a cluster link to one replica, under its guard.
final class LinkLimits {
  private final Replica replica;
  private LinkConstraints constraints = LinkConstraints.NONE;
  private long leaseEndNanos = Long.MIN_VALUE;

  /// The source has confirmed a mirror's compaction settings for the records below this offset.
  private long confirmedBelow;

  LinkLimits(Replica replica) {
    this.replica = replica;
  }

  void configure(LinkConstraints next) {
    constraints = next;
    holdLog();
  }

  /// Keeps `read_committed`, compaction and uploads below the cut, and the switch offset in place.
  void holdLog() {
    if (replica.linked != null) {
      replica.log.epochs().pin(replica.linked.sinceLeaderEpoch());
    }
    replica
        .log
        .producers()
        .holdFrom(
            replica.isMirror() && cut() instanceof PartitionCut cut
                ? cut.stableOffset()
                : Long.MAX_VALUE);
    limitCompaction(confirmedBelow);
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  boolean mayBeCompacted() {
    return replica.log.config().compact()
        || replica.log.compactable().compactedBelow() > 0
        || constraints.formerlyCompacted();
  }

  long compactionLimit() {
    return replica.isMirror() ? confirmedBelow : Long.MAX_VALUE;
  }

  void limitCompaction(long offset) {
    confirmedBelow = offset;
    replica.log.compactable().limitTo(compactionLimit());
  }

  @Nullable PartitionCut cut() {
    return constraints.cuts().get(replica.id.partition());
  }

  /// -1 if the metadata has none.
  long recordedSwitchOffset() {
    return constraints.switchOffsets().getOrDefault(replica.id.partition(), -1L);
  }

  /// From now on the link appends nothing, not even a response that was in flight.
  boolean cutIsFinal() {
    return constraints.cutIsFinal();
  }

  /// The maximum unless a failover is truncating this mirror.
  long failoverKeepsBelow() {
    return replica.isMirror() && cutIsFinal() && cut() instanceof PartitionCut cut
        ? cut.stableOffset()
        : Long.MAX_VALUE;
  }

  /// Whether another cluster's producer with the same id would be taken for a retry. A promoted
  /// topic resolves that itself.
  boolean mayHaveForeignProducers() {
    return constraints.clusterIsLinked() && !replica.isPromoted();
  }

  /// Whether the failover commits the transaction that is open from this offset.
  boolean commits(long producerId, long firstOffset) {
    return cut() instanceof PartitionCut cut
        && firstOffset < cut.offset()
        && cut.committing().contains(producerId);
  }

  void leaseUntil(long nanos) {
    leaseEndNanos = nanos;
  }

  /// A read-only topic needs no lease to end its transactions.
  boolean lacksLease() {
    return constraints.lease() != null
        && (replica.linked == null || replica.linked.mode() == LinkedTopic.Mode.WRITABLE)
        && replica.host.nanos() >= leaseEndNanos;
  }

  void failAcksWithoutLease(Effects effects) {
    if (lacksLease()) {
      effects.fail(replica.acks.takeAll(), Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }
  }
}
