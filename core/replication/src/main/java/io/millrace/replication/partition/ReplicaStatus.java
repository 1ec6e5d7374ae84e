package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.PartitionStatus;
import java.util.Map;
import java.util.TreeMap;

/// Describes a replica for monitoring. Used under its guard.
final class ReplicaStatus {

  private ReplicaStatus() {}

  static PartitionStatus of(Replica replica) {
    PartitionLog log = replica.log();
    LeaderState state = replica.state();
    SuspendedSteps suspended = replica.suspended();
    boolean usable = replica.isUsable() || (suspended.any() && !suspended.isStalled());
    Map<Integer, Long> lags = new TreeMap<>();
    LeaderReplica leader = replica.leader();
    if (leader != null) {
      for (FollowerProgress follower : leader.followers()) {
        long has = Math.max(log.logStartOffset(), follower.logEndOffset());
        lags.put(follower.brokerId(), Math.max(0, log.logEndOffset() - has));
      }
    }
    return new PartitionStatus(
        replica.id().topicPartition(),
        leader != null,
        state.leader(),
        replica.lifecycle() == Lifecycle.OFFLINE,
        state.replicas().length,
        state.isr().length,
        replica.effectiveMinInSyncReplicas(),
        !replica.racks().isMet(state),
        state.adding().length + state.removing().length > 0,
        usable ? log.logStartOffset() : -1,
        usable ? log.logEndOffset() : -1,
        replica.highWatermark(),
        usable ? replica.stableOffset() : replica.highWatermark(),
        usable ? log.size() : 0,
        log.config().tier().enabled() ? -1 : log.config().retentionBytes(),
        usable ? log.segmentCount() : 0,
        usable ? log.producers().count() : 0,
        usable ? log.producers().oldestTransactionMs() : -1,
        replica.traffic().totals(),
        lags,
        usable && replica.role() instanceof FollowerReplica follower ? follower.lag() : 0);
  }
}
