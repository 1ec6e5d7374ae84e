package io.millrace.server.balancer;

import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.Replacements;
import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.config.BalancerSettings;
import io.millrace.runtime.Invariant;
import io.millrace.server.balancer.ClusterState.Partition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The next steps that replace lost replicas. A replica is *lost* when its [Failure] has lasted for
/// `balancer.repair.after.ms`.
///
/// Invariants:
/// 1. Only lost replicas are removed, by a reassignment, which first brings their replacements into
///    the ISR.
/// 2. A partition without a recovered leader is not changed.
/// 3. No replacement passes the limit of its disk ([DiskRoom]), or reduces the spread over racks
///    ([Replacements]).
/// 4. Nothing starts during an outage ([Failure#outage]).
/// 5. Only the balancer's own moves are cancelled, when their target is lost or lacks space.
/// 6. A repair does not start while its leader cannot send records, and holds no slot meanwhile.
///    Such a leader may wait for the lost replica without a time limit.
final class RepairPlan {
  final List<Plan.Change> start = new ArrayList<>();
  final List<TopicPartition> cancel = new ArrayList<>();

  /// Each replica that a failure affects is counted in one of these four. Only a lost one is
  /// blocked, so that an ordinary restart raises no alarm.
  int scheduled;

  int queued;
  int copying;
  final Map<Obstacle, Integer> blocked = new EnumMap<>(Obstacle.class);

  /// Of the queued and copying replicas.
  long remainingBytes;

  private final ClusterState cluster;
  private final Set<Failure> lost;
  private final CopySlots slots;
  private final DiskRoom room;
  private @Nullable Replacements replacements;

  private RepairPlan(ClusterState cluster, Set<Failure> lost) {
    this.cluster = cluster;
    this.lost = lost;
    this.room = new DiskRoom(cluster);
    // Repairs do not wait for balancing or for an operator's throttled moves.
    this.slots =
        new CopySlots(
            cluster,
            cluster.settings().repairsPerLeader(),
            it -> !failed(it, it.state().removingReplicas).isEmpty() && canCopy(it));
  }

  /// For a cluster without failures, which saves a pass over its partitions.
  static RepairPlan none(BalancerSettings settings) {
    return new RepairPlan(
        ClusterState.of(MetadataImage.EMPTY, DiskUsage.UNKNOWN, settings, Set.of()), Set.of());
  }

  /// @param obstacle stops all new repairs; null for none
  static RepairPlan of(ClusterState cluster, Set<Failure> lost, @Nullable Obstacle obstacle) {
    var plan = new RepairPlan(cluster, lost);
    cluster.partitions().stream()
        .filter(it -> it.state().isr.length < it.state().replicas.length || !it.state().hasLeader())
        .sorted(
            Comparator.comparingInt((Partition it) -> it.state().isr.length)
                .thenComparingLong(it -> cluster.usage().bytes(it.id())))
        .forEach(it -> plan.add(it, obstacle));
    return plan;
  }

  private void add(Partition partition, @Nullable Obstacle obstacle) {
    PartitionRegistration state = partition.state();
    List<Integer> failed =
        new ArrayList<>(
            failed(partition, Replicas.copyWithout(state.replicas, state.addingReplicas)));
    List<Integer> failedTargets = failed(partition, state.addingReplicas);
    boolean served = hasRecoveredLeader(state);
    if (served && room.overflows(partition.id()) && canCancel(state)) {
      cancel.add(partition.id());
      scheduled += failed.size();
      return;
    }
    if (served && failedTargets.isEmpty()) {
      List<Integer> leaving = failed(partition, state.removingReplicas);
      if (failed.removeAll(leaving)) {
        copying += leaving.size();
        Arrays.stream(state.addingReplicas)
            .forEach(it -> remainingBytes += cluster.usage().missingBytes(partition.id(), it));
      }
    }
    List<Integer> due = failed.stream().filter(it -> isLost(partition, it)).toList();
    if (obstacle != null) {
      block(obstacle, due.size());
    } else if (!served) {
      block(Obstacle.NO_LEADER, due.size());
    } else if (partition.isMoving() && !partition.ownMove()) {
      block(Obstacle.REASSIGNMENT, due.size());
    } else if (partition.isMoving()) {
      if (failedTargets.stream().anyMatch(it -> isLost(partition, it)) && canCancel(state)) {
        cancel.add(partition.id());
      }
      scheduled += failed.size();
    } else {
      scheduled += failed.size() - due.size();
      if (!due.isEmpty()) {
        replace(partition, due);
      }
    }
  }

  /// After an unclean election, a leader may wait for the records of the failed replica.
  private static boolean hasRecoveredLeader(PartitionRegistration state) {
    return state.hasLeader() && state.leaderRecoveryState == LeaderRecoveryState.RECOVERED;
  }

  /// The metadata does not show that a leader waits after a crash. Only its broker reports that.
  private boolean canCopy(Partition partition) {
    return hasRecoveredLeader(partition.state())
        && !cluster.usage().unconfirmed().contains(partition.id());
  }

  /// Without a former replica in the ISR, a cancellation would need an unclean election.
  private static boolean canCancel(PartitionRegistration state) {
    return Replicas.copyWithout(state.isr, state.addingReplicas).length > 0;
  }

  private void replace(Partition partition, List<Integer> due) {
    TopicPartition id = partition.id();
    // The controller accepts no target with an unregistered broker, so those go first, together.
    List<Integer> unregistered =
        partition.target().stream()
            .filter(it -> cluster.image().cluster().broker(it) == null)
            .toList();
    if (!due.containsAll(unregistered)) {
      scheduled += due.size();
    } else if (cluster.refused().contains(id)) {
      block(Obstacle.REFUSED, due.size());
    } else if (!cluster.usage().hasReplica(id, partition.state().leader)) {
      block(Obstacle.SIZE_UNKNOWN, due.size());
    } else if (!canCopy(partition)) {
      block(Obstacle.NO_LEADER, due.size());
    } else if (!slots.canSend(partition)) {
      enqueue(partition, due.size(), 0);
    } else {
      // One at a time restores min.insync.replicas soonest.
      replaceAll(
          partition,
          unregistered.isEmpty()
              ? List.of(
                  due.stream()
                      .filter(it -> !targets(id, it).isEmpty())
                      .findFirst()
                      .orElse(due.getFirst()))
              : unregistered,
          due.size());
    }
  }

  private void replaceAll(Partition partition, List<Integer> brokers, int due) {
    TopicPartition id = partition.id();
    Plan.Change change = null;
    for (int broker : brokers) {
      List<Integer> targets = targets(id, broker);
      if (targets.isEmpty()) {
        block(replacements().keepsSpread(id, broker) ? Obstacle.NO_SPACE : Obstacle.NO_BROKER, due);
        return;
      }
      Optional<Integer> free =
          targets.stream().filter(it -> slots.canReceive(partition, it)).findFirst();
      if (free.isEmpty()) {
        enqueue(partition, due, 0);
        return;
      }
      change = replacements().replace(id, broker, free.get());
    }
    start.add(Objects.requireNonNull(change));
    room.reserve(change);
    Invariant.check(slots.tryAcquire(partition, change.to()), "a repair has its slots");
    enqueue(partition, due, brokers.size());
  }

  private List<Integer> targets(TopicPartition id, int lostBroker) {
    return replacements().targets(id, lostBroker, it -> room.fits(it, cluster.usage().bytes(id)));
  }

  private void enqueue(Partition partition, int replicas, int started) {
    copying += started;
    queued += replicas - started;
    remainingBytes += replicas * cluster.usage().bytes(partition.id());
  }

  private void block(Obstacle obstacle, int replicas) {
    if (replicas > 0) {
      blocked.merge(obstacle, replicas, Integer::sum);
    }
  }

  /// Files that are about to be deleted do not count as free space here.
  private Replacements replacements() {
    if (replacements == null) {
      replacements =
          new Replacements(cluster.layout(_ -> false, Map.of()), cluster.settings().fullPercent());
    }
    return replacements;
  }

  private List<Integer> failed(Partition partition, int[] brokers) {
    return Arrays.stream(brokers).filter(it -> failure(partition, it) != null).boxed().toList();
  }

  private boolean isLost(Partition partition, int broker) {
    return failure(partition, broker) instanceof Failure failure && lost.contains(failure);
  }

  private @Nullable Failure failure(Partition partition, int broker) {
    return Failure.of(cluster.image().cluster(), partition.state(), broker);
  }
}
