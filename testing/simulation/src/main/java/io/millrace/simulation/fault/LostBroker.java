package io.millrace.simulation.fault;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.cluster.ReplicaStates;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Keeps a broker down until the cluster has replaced its replicas, and then starts it with its old
/// disk. A second broker may fail before that return. With racks, a whole rack may fail first.
///
/// Rules:
/// 1. No repair starts while a rack is down.
/// 2. Every partition regains its replicas within [#DEADLINE_NANOS] after the other faults end.
/// 3. The returning broker keeps a moved replica while its partition lacks an in-sync replica,
///    unless it was seen to rejoin that partition before the move.
/// 4. It then deletes it within the same time, unless it may be a last copy.
final class LostBroker extends Incident {
  private static final long DEADLINE_NANOS = 60 * SECOND;
  private static final long COUNTDOWN_NANOS = SimulatedCluster.REPAIR_AFTER_MS * 1_000_000L;

  private final Procedure steps;
  private final long beganNanos = world.nanos();

  LostBroker(Context context, Fault fault) {
    super(context, fault);
    this.steps = new Procedure(this, "lost-broker");
  }

  /// Rolling upgrades continue.
  @Override
  boolean excludes(FaultKind kind) {
    return kind != FaultKind.UPGRADE && super.excludes(kind);
  }

  @Override
  void begin() {
    String rack = context.scenario().rackOf(target.id());
    // The other workloads reassign partitions themselves.
    boolean onlyRepairsMove =
        Scenario.DEFAULT.workloads().containsAll(context.scenario().workloads());
    if (!rack.isEmpty() && onlyRepairsMove && random.nextBoolean()) {
      loseRack(
          cluster.nodes().stream()
              .filter(it -> context.scenario().rackOf(it.id()).equals(rack))
              .toList());
    }
    steps.run(() -> takeDown(target));
    awaitRepair(target);
    if (random.nextBoolean()) {
      returnDuringSecondFailure(pick(others()));
    }
    steps.run(target::release);
    within(
        "the deletion of moved replicas",
        () -> target.isReady() && movedFolders().stream().allMatch(this::mayBeLastCopy));
    steps.run(this::end);
    steps.proceed();
  }

  private void loseRack(List<SimulatedNode> rack) {
    List<Integer> ids = rack.stream().map(SimulatedNode::id).toList();
    steps.run(() -> {
      log("the rack of " + ids + " fails");
      rack.forEach(Incident::takeDown);
    });
    steps.await("the fencing of the rack", () -> cluster.fenced().containsAll(ids));
    Set<TopicPartition> settled = new HashSet<>();
    steps.run(() -> {
      // A broker without replicas is not missed, and so its rack is not down.
      if (rack.stream().allMatch(node -> !stayingOn(node).isEmpty())) {
        settled.addAll(stayingOn(target));
      }
    });
    observe(
        3 * COUNTDOWN_NANOS,
        () -> {
          Set<TopicPartition> staying = stayingOn(target);
          for (TopicPartition partition : settled) {
            if (partitions().containsKey(partition) && !staying.contains(partition)) {
              throw broken(partition + " is repaired although its rack is down");
            }
          }
        });
    steps.run(() -> rack.stream().filter(it -> it != target).forEach(SimulatedNode::release));
  }

  private void returnDuringSecondFailure(SimulatedNode second) {
    steps.run(() -> takeDown(second));
    steps.await("the fencing of " + second.name(), () -> cluster.fenced().contains(second.id()));
    steps.run(target::release);
    Set<String> seen = new TreeSet<>();
    Set<String> rejoined = new TreeSet<>();
    observe(
        2 * COUNTDOWN_NANOS,
        () -> {
          Set<String> folders = movedFolders();
          folders.stream().filter(it -> !rejoined.contains(it)).forEach(seen::add);
          partitions()
              .forEach((id, state) -> {
                if (Replicas.contains(state.isr, target.id())
                    || Replicas.contains(state.addingReplicas, target.id())) {
                  rejoined.add(id.toString());
                }
                if (Replicas.contains(
                        Replicas.copyWithout(state.replicas, state.addingReplicas), second.id())
                    && seen.contains(id.toString())
                    && !folders.contains(id.toString())) {
                  throw broken(
                      target.name()
                          + " has deleted its copy of "
                          + id
                          + ", which lacks "
                          + second.name());
                }
              });
        });
    awaitRepair(second);
    steps.run(second::release);
  }

  private void awaitRepair(SimulatedNode lost) {
    within(
        "the repair of " + lost.name(),
        () ->
            cluster.image() instanceof MetadataImage image
                && partitions().entrySet().stream()
                    .allMatch(it -> isRepaired(image, it.getKey(), it.getValue(), lost.id())));
  }

  /// An operator's reassignment rightly waits for the broker. It has no throttle entry.
  private boolean isRepaired(
      MetadataImage image, TopicPartition id, PartitionRegistration state, int lost) {
    if (!Replicas.contains(state.replicas, lost)) {
      return state.isr.length == state.replicas.length;
    }
    if (state.leaderRecoveryState == LeaderRecoveryState.RECOVERING
        || ReplicaStates.isAwaitedAfterCrash(state, lost, cluster.nodes(), beganNanos)) {
      // Further faults have left it as the only replica that may have all records.
      return true;
    }
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, id.topic());
    var throttles =
        ReassignmentThrottles.parse(
            image.configs().configMapForResource(topic).get(ReassignmentThrottles.KEY));
    return state.addingReplicas.length + state.removingReplicas.length > 0
        && Arrays.stream(state.addingReplicas)
            .allMatch(it -> throttles.rate(id.partition(), it) == null);
  }

  private void within(String description, BooleanSupplier condition) {
    long[] deadline = new long[1];
    steps.run(() ->
        deadline[0] = Math.max(world.nanos(), context.healNanos().getAsLong()) + DEADLINE_NANOS);
    steps.await(
        description,
        () -> {
          if (world.nanos() > deadline[0]) {
            throw broken(
                "waited in vain for "
                    + description
                    + ": "
                    + cluster.offender()
                    + ", "
                    + movedFolders());
          }
          return condition.getAsBoolean();
        });
  }

  private void observe(long nanos, Runnable check) {
    long[] end = new long[1];
    steps.run(() -> end[0] = world.nanos() + nanos);
    steps.await(
        "the end of an outage",
        () -> {
          check.run();
          return world.nanos() >= end[0];
        });
  }

  private Set<TopicPartition> stayingOn(SimulatedNode node) {
    Map<TopicPartition, PartitionRegistration> all = partitions();
    all.values()
        .removeIf(it ->
            !Replicas.contains(it.replicas, node.id())
                || it.addingReplicas.length + it.removingReplicas.length > 0);
    return all.keySet();
  }

  private Map<TopicPartition, PartitionRegistration> partitions() {
    Map<TopicPartition, PartitionRegistration> all = new LinkedHashMap<>();
    if (cluster.image() instanceof MetadataImage image) {
      image
          .topics()
          .topicsByName()
          .forEach((name, topic) ->
              topic
                  .partitions()
                  .forEach((index, state) -> all.put(new TopicPartition(name, index), state)));
    }
    return all;
  }

  /// The partitions of which the target has a `-stray` folder that is marked as moved.
  private Set<String> movedFolders() {
    return target.machine().disk().filesBelow(ROOT).stream()
        .filter(file -> file.endsWith("moved-replica"))
        .map(file -> String.valueOf(Requests.present(file.getParent()).getFileName()))
        .filter(folder -> folder.endsWith("-stray") && !folder.startsWith(LastCopy.PREFIX))
        .map(folder -> folder.substring(0, folder.lastIndexOf('.')))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether no replica has the moved one's last batch, and their epochs do not show that a direct
  /// successor has replaced it.
  private boolean mayBeLastCopy(String partition) {
    List<RecordBatch> replicated =
        others().stream()
            .flatMap(it -> StoredLogs.batches(it, partition::equals).stream())
            .toList();
    return StoredLogs.batches(target, folder -> folder.startsWith(partition + ".")).stream()
        .max(Comparator.comparingLong(RecordBatch::lastOffset))
        .filter(last -> {
          int epoch = last.partitionLeaderEpoch();
          boolean hasEarlier =
              replicated.stream().anyMatch(it -> it.partitionLeaderEpoch() <= epoch);
          return replicated.stream()
              .noneMatch(it ->
                  it.partitionLeaderEpoch() == epoch
                      ? it.lastOffset() >= last.lastOffset()
                      : it.partitionLeaderEpoch() == epoch + 1 && hasEarlier);
        })
        .isPresent();
  }

  private static InvariantBroken broken(String message) {
    return new InvariantBroken(LostBroker.class, message);
  }
}
