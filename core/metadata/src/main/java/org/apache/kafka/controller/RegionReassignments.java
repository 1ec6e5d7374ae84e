package org.apache.kafka.controller;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// AlterPartitionReassignments that refuses to take a partition below `min.insync.racks`, or a
/// prefix beyond its limits. The checks need the controller's package-private state, in the same
/// event as the change.
public record RegionReassignments(
    QuorumController controller, Map<String, ?> staticProperties, LimitChecks limits) {

  /// Any thread.
  public CompletableFuture<AlterPartitionReassignmentsResponseData> alter(
      ControllerRequestContext context, AlterPartitionReassignmentsRequestData request) {
    return request.topics().isEmpty()
        ? controller.alterPartitionReassignments(context, request)
        : controller.appendWriteEvent(
            "alterPartitionReassignments",
            context.deadlineNs(),
            () -> decide(context, request.duplicate()));
  }

  private ControllerResult<AlterPartitionReassignmentsResponseData> decide(
      ControllerRequestContext context, AlterPartitionReassignmentsRequestData request) {
    Map<String, List<ReassignablePartitionResponse>> refused = new HashMap<>();
    for (ReassignableTopic topic : request.topics()) {
      List<ReassignablePartition> accepted = new ArrayList<>();
      Map<Integer, String> beyondLimits =
          context instanceof LimitChecks.ClientContext
              ? limits.refuseReplicas(topic.name(), topic.partitions())
              : Map.of();
      for (ReassignablePartition partition : topic.partitions()) {
        String limit = beyondLimits.get(partition.partitionIndex());
        String refusal = limit == null ? refusal(topic.name(), partition) : limit;
        Errors error = limit == null ? Errors.INVALID_REPLICA_ASSIGNMENT : Errors.POLICY_VIOLATION;
        if (refusal == null) {
          accepted.add(partition);
        } else {
          refused
              .computeIfAbsent(topic.name(), _ -> new ArrayList<>())
              .add(
                  new ReassignablePartitionResponse()
                      .setPartitionIndex(partition.partitionIndex())
                      .setErrorCode(error.code())
                      .setErrorMessage(refusal));
        }
      }
      topic.setPartitions(accepted);
    }
    var result = controller.replicationControl().alterPartitionReassignments(request);
    for (var topic : result.response().responses()) {
      topic
          .partitions()
          .addAll(Objects.requireNonNullElse(refused.remove(topic.name()), List.of()));
    }
    return result;
  }

  private @Nullable String refusal(String topic, ReassignablePartition change) {
    PartitionRegistration now =
        EligibleLeaders.registration(
            controller.replicationControl(), new TopicPartition(topic, change.partitionIndex()));
    if (now == null) {
      return null;
    }
    int[] original = Replicas.copyWithout(now.replicas, now.addingReplicas);
    int[] target = change.replicas() == null ? original : Replicas.toArray(change.replicas());
    ConfigurationControlManager configs = controller.configurationControl();
    int required =
        Math.min(
            target.length,
            RegionSettings.of(
                    configs.currentTopicConfig(topic), configs.clusterConfig(), staticProperties)
                .minInSyncRacks());
    if (required <= 1) {
      return null;
    }
    if (regions(target) < Math.min(required, regions(original))) {
      return tooFew("The replicas", target, required);
    }
    // Without new replicas the change may take effect at once. Otherwise the leader delays it.
    int[] inSync = Arrays.stream(now.isr).filter(id -> Replicas.contains(target, id)).toArray();
    return Replicas.contains(Replicas.toList(now.replicas), target)
            && regions(inSync) < Math.min(required, regions(now.isr))
        ? tooFew("The remaining in-sync replicas", inSync, required)
        : null;
  }

  private String tooFew(String subject, int[] brokers, int required) {
    return subject
        + " "
        + Arrays.toString(brokers)
        + " are in "
        + regions(brokers)
        + " region(s), and min.insync.racks requires "
        + required
        + ".";
  }

  private int regions(int[] brokers) {
    ClusterControlManager cluster = controller.clusterControl();
    int[] registered =
        Arrays.stream(brokers).filter(id -> cluster.registration(id) != null).distinct().toArray();
    return Rack.countRegions(registered, id -> Rack.regionOfBroker(cluster.registration(id)));
  }
}
