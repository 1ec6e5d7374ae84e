package io.millrace.toolkit.reassign;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;

/// Limits the rate of one command's reassignments with [ReassignmentThrottles], which the cluster
/// ends by itself. A cluster that refuses them gets [KafkaThrottles].
///
/// @param withdraw removes the throttles of reassignments that were refused
/// @param finish runs when all reassignments have ended
record Throttle(Runnable withdraw, Runnable finish) {

  /// The brokers that have a partition, and those that must copy it.
  record Copy(TopicPartition partition, List<Integer> sources, List<Integer> destinations) {}

  static final Throttle NONE = new Throttle(() -> {}, () -> {});

  /// Throttles the new replicas of `target`, also those that are being added already.
  ///
  /// @param warn told if the cluster cannot end the throttle by itself
  static Throttle set(
      Admin admin,
      long bytesPerSecond,
      Map<TopicPartition, List<Integer>> current,
      Map<TopicPartition, List<Integer>> target,
      Consumer<String> warn) {
    List<Copy> copies = copies(current, target, Reassignment.running(admin));
    try {
      alter(admin, OpType.APPEND, copies, bytesPerSecond);
      return new Throttle(
          () -> alter(admin, OpType.SUBTRACT, notRunning(admin, copies), bytesPerSecond), () -> {});
    } catch (CommandFailure e) {
      if (!(e.getCause() instanceof InvalidConfigurationException
          || e.getCause() instanceof PolicyViolationException)) {
        throw e;
      }
      warn.accept(
          "This cluster does not end throttles by itself. Unless this command waits until the end,"
              + " remove the *.replication.throttled.* settings of the topics and brokers afterwards.");
      var kafka = new KafkaThrottles(admin);
      kafka.set(copies, bytesPerSecond);
      Runnable remove = () -> kafka.remove(notRunning(admin, copies));
      return new Throttle(remove, remove);
    }
  }

  private static List<Copy> copies(
      Map<TopicPartition, List<Integer>> current,
      Map<TopicPartition, List<Integer>> target,
      Map<TopicPartition, PartitionReassignment> running) {
    List<Copy> copies = new ArrayList<>();
    target.forEach((partition, replicas) -> {
      List<Integer> sources =
          running.get(partition) instanceof PartitionReassignment move
              ? originalReplicas(move)
              : current.getOrDefault(partition, List.of());
      List<Integer> added = replicas.stream().filter(id -> !sources.contains(id)).toList();
      if (!added.isEmpty()) {
        copies.add(new Copy(partition, sources, added));
      }
    });
    return copies;
  }

  static List<Integer> originalReplicas(PartitionReassignment move) {
    return move.replicas().stream().filter(id -> !move.addingReplicas().contains(id)).toList();
  }

  static List<Copy> notRunning(Admin admin, List<Copy> copies) {
    var running = Reassignment.running(admin);
    return copies.stream().filter(copy -> !running.containsKey(copy.partition)).toList();
  }

  private static void alter(Admin admin, OpType operation, List<Copy> copies, long rate) {
    Map<String, List<NewReplica>> byTopic = new LinkedHashMap<>();
    for (Copy copy : copies) {
      for (int broker : copy.destinations) {
        byTopic
            .computeIfAbsent(copy.partition.topic(), _ -> new ArrayList<>())
            .add(new NewReplica(copy.partition.partition(), broker));
      }
    }
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new LinkedHashMap<>();
    byTopic.forEach((topic, replicas) -> {
      String entries = ReassignmentThrottles.of(replicas, rate).value();
      changes.put(
          new ConfigResource(ConfigResource.Type.TOPIC, topic),
          List.of(
              new AlterConfigOp(new ConfigEntry(ReassignmentThrottles.KEY, entries), operation)));
    });
    if (!changes.isEmpty()) {
      Failures.await("throttle", admin.incrementalAlterConfigs(changes).all());
    }
  }
}
