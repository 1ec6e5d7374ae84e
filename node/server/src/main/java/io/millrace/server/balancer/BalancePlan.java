package io.millrace.server.balancer;

import io.millrace.admin.balance.Balancer;
import io.millrace.admin.balance.Goals;
import io.millrace.admin.balance.Layout;
import io.millrace.admin.balance.Plan;
import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.server.balancer.ClusterState.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/// The next steps towards an even cluster.
///
/// A partition stays as it is while it is moving or lacks an in-sync replica. While a broker with
/// replicas is unavailable, only full disks are relieved: that broker is expected back, and the
/// counts without it would mislead. The same holds during `leader.return.delay.ms`, because a move
/// can make the restarted broker a leader.
///
/// @param start the changes that have a free slot, the most urgent first
/// @param elections partitions that get their preferred leaders
/// @param pending all changes that are needed
/// @param notes problems that no move solves
record BalancePlan(
    List<Plan.Change> start,
    List<TopicPartition> elections,
    List<Plan.Change> pending,
    List<String> notes) {

  static final BalancePlan NONE = new BalancePlan(List.of(), List.of(), List.of(), List.of());

  /// @param freedBytes see [PendingDeletions]
  static BalancePlan of(
      ClusterState cluster, Map<Integer, Long> freedBytes, LeaderPlanner leaders) {
    Layout layout = cluster.layout(it -> isPinned(cluster, it), freedBytes);
    boolean degraded =
        !leaders.restarted().isEmpty()
            || layout.partitions().stream()
                .flatMap(it -> it.replicas().stream())
                .anyMatch(it -> !cluster.isAvailable(it));
    Plan plan =
        Balancer.plan(
            layout, new Goals(!degraded, true, !degraded, cluster.settings().fullPercent()));
    var room = new DiskRoom(cluster);
    List<Plan.Change> pending =
        plan.changes().stream()
            .filter(it -> !degraded || it.goal() == Plan.Goal.FULL_DISK)
            .filter(room::fits)
            .toList();

    Map<TopicPartition, Partition> partitions = new HashMap<>();
    cluster.partitions().forEach(it -> partitions.put(it.id(), it));
    boolean moving = cluster.partitions().stream().anyMatch(Partition::isMoving);
    var slots = new CopySlots(cluster, cluster.settings().movesPerBroker(), _ -> true);
    var next = new BalancePlan(new ArrayList<>(), new ArrayList<>(), pending, plan.notes());
    for (Plan.Change change : pending) {
      // Swaps come in pairs, and the next plan would undo a lone half.
      boolean waits =
          change.goal().compareTo(Plan.Goal.BYTES) >= 0
              && (moving || pending.getFirst().goal().compareTo(Plan.Goal.BYTES) < 0);
      if (!waits
          && room.fits(change)
          && slots.tryAcquire(
              Objects.requireNonNull(partitions.get(change.partition())), change.to())) {
        next.start.add(change);
        room.reserve(change);
      }
    }
    if (pending.isEmpty() && !degraded) {
      for (Partition partition : cluster.partitions()) {
        if (leaders.elects(partition.state())
            && !layout.pinned().contains(partition.id())
            && slots.tryAcquire(partition, partition.target())) {
          next.elections.add(partition.id());
        }
      }
    }
    return next;
  }

  private static boolean isPinned(ClusterState cluster, Partition partition) {
    return partition.isMoving()
        || partition.state().isr.length < partition.state().replicas.length
        || !cluster.usage().hasReplica(partition.id(), partition.state().leader)
        || cluster.refused().contains(partition.id())
        || (partition.tiered() && hasShortReplica(cluster.usage(), partition));
  }

  /// A new tiered replica must not become the leader while lagging consumers would read most of the
  /// local retention from the object store.
  private static boolean hasShortReplica(DiskUsage usage, Partition partition) {
    return partition.target().stream()
        .anyMatch(it -> usage.missingBytes(partition.id(), it) > usage.bytes(partition.id()) / 2);
  }
}
