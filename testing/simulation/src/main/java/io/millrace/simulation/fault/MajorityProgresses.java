package io.millrace.simulation.fault;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.cluster.ReplicaStates;
import io.millrace.simulation.cluster.SimulatedNode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// While one node is permanently faulty, the others serve. For three seconds in a row:
///
/// - Every partition with at least two healthy replicas has them in its ISR, and a leader that the
///   fault does not affect.
/// - Each of those leaders commits all that it had appended at the start of that period.
/// - The metadata advances on every healthy node.
/// - A node with one faulty data directory is not fenced, so its other directories serve. Only a
///   start waits for all directories, as in Kafka.
///
/// A partition may stay offline only if its last eligible replica is on the faulty node, and a
/// healthy node has restarted too: an unclean registration ends eligibility (KIP-966). A leader
/// that has crashed also waits for that replica, if all others are only being added.
final class MajorityProgresses {
  private static final long PERIOD_NANOS = 3_000_000_000L;

  private final List<SimulatedNode> healthy;
  private final SimulatedNode faulty;
  private final Path affected;
  private final long faultNanos;
  private final long deadlineNanos;

  /// The offset that each log must commit in this period.
  private final Map<String, Long> goals = new HashMap<>();

  private long periodStartNanos;
  private String problem = "no stable period";

  /// @param affected the directory of the faulty node whose replicas cannot serve
  MajorityProgresses(
      List<SimulatedNode> healthy,
      SimulatedNode faulty,
      Path affected,
      long faultNanos,
      long deadlineNanos) {
    this.healthy = healthy;
    this.faulty = faulty;
    this.affected = affected;
    this.faultNanos = faultNanos;
    this.deadlineNanos = deadlineNanos;
  }

  /// @return whether progress has been shown
  boolean check(long nowNanos) {
    if (nowNanos >= deadlineNanos) {
      throw new InvariantBroken(
          MajorityProgresses.class, faulty.name() + " is faulty, and " + problem);
    }
    if (goals.isEmpty()) {
      periodStartNanos = nowNanos;
    }
    boolean committed = true;
    for (SimulatedNode node : healthy) {
      if (!node.isReady()
          || !(node.assembly() instanceof NodeAssembly running
              && running.image() instanceof MetadataImage image)) {
        return restartPeriod(node + " does not serve");
      }
      if (faulty.isReady()
          && faulty.spareableDirectories().contains(affected)
          && !(image.cluster().broker(faulty.id()) instanceof BrokerRegistration broker
              && !broker.fenced())) {
        return restartPeriod("its healthy directories do not serve");
      }
      committed &= reaches("the metadata on " + node.name(), image.offset(), image.offset() + 1);
      for (Partition partition : running.hosted().partitions()) {
        PartitionRegistration state =
            image.topics().getPartition(partition.id().topicId(), partition.id().partition());
        if (state == null
            || Replicas.copyWithout(state.replicas, faulty.id()).length < 2
            || mayStayOffline(state)
            || awaitsComparison(state)) {
          continue;
        }
        TopicPartition id = partition.topicPartition();
        if (!Replicas.contains(state.isr, node.id()) || !hasHealthyLeader(id, state)) {
          return restartPeriod(
              id + " has leader " + state.leader + " and ISR " + Arrays.toString(state.isr));
        }
        if (partition.isLeader() && canCommit(partition.status(), state)) {
          committed &=
              reaches(
                  partition.id().toString(), partition.highWatermark(), partition.logEndOffset());
        }
      }
    }
    return committed && nowNanos - periodStartNanos >= PERIOD_NANOS;
  }

  /// The operator may have raised `min.insync.replicas` to all replicas. The high watermark then
  /// stops, so the faulty replica has all committed records and may rejoin the ISR.
  private boolean canCommit(PartitionStatus status, PartitionRegistration state) {
    return !status.isUnderMinIsr()
        && Replicas.copyWithout(state.replicas, faulty.id()).length >= status.minInSync();
  }

  private boolean mayStayOffline(PartitionRegistration state) {
    return state.isr.length == 0
        && Arrays.equals(state.elr, new int[] {faulty.id()})
        && !healthy.stream().allMatch(node -> node.hasServedSince(faultNanos));
  }

  private boolean awaitsComparison(PartitionRegistration state) {
    return Replicas.copyWithout(state.replicas, state.addingReplicas).length == 2
        && ReplicaStates.isAwaitedAfterCrash(state, faulty.id(), healthy, faultNanos);
  }

  private boolean hasHealthyLeader(TopicPartition id, PartitionRegistration state) {
    if (state.leader != faulty.id()) {
      return state.leader >= 0;
    }
    return faulty.assembly() instanceof NodeAssembly running
        && running.hosted().partition(id) instanceof Partition leader
        && !leader.hosted().log().dir().startsWith(affected);
  }

  private boolean reaches(String log, long committed, long end) {
    boolean reached = committed >= goals.computeIfAbsent(log, _ -> end);
    if (!reached) {
      problem = log + " stays at offset " + committed;
    }
    return reached;
  }

  private boolean restartPeriod(String reason) {
    problem = reason;
    goals.clear();
    return false;
  }
}
