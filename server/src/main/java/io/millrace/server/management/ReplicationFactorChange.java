package io.millrace.server.management;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.health.ImageFacts;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.admin.replica.ReplicationFactor;
import io.millrace.network.management.ChangeHandler;
import io.millrace.network.management.OperationContext;
import io.millrace.network.management.OperationDispatcher;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.Replicas;

/// Serves `replication-factor`.
public record ReplicationFactorChange(
    LocalApis apis, DirectoryProbe disks, Supplier<MetadataImage> image)
    implements ChangeHandler<ReplicaPlan.Request, ReplicaPlan> {

  @Override
  public CompletionStage<ReplicaPlan> plan(OperationContext context, ReplicaPlan.Request request) {
    context.require(AclOperation.DESCRIBE, ResourceType.TOPIC, request.topic());
    return disks.directories(context.caller()).thenApply(directories -> plan(request, directories));
  }

  private ReplicaPlan plan(
      ReplicaPlan.Request request, Map<Integer, Map<String, LogDirDescription>> directories) {
    MetadataImage now = image.get();
    TopicImage topic = now.topics().getTopic(request.topic());
    if (topic == null) {
      throw new UnknownTopicOrPartitionException(
          "Unknown topic " + RequestParser.quote(request.topic()) + ".");
    }
    Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
    // A running reassignment counts with its target replicas.
    new TreeMap<>(topic.partitions())
        .forEach((index, partition) ->
            current.put(
                new TopicPartition(topic.name(), index),
                Replicas.toList(
                    Replicas.copyWithout(partition.replicas, partition.removingReplicas))));
    var cluster = ImageFacts.of(now.cluster(), TopicsImage.EMPTY, "", directories, _ -> false);
    var target = ReplicationFactor.raise(cluster, current, request.factor());
    List<ReplicaPlan.Assignment> changes = new ArrayList<>();
    current.forEach((partition, replicas) -> {
      if (target.containsKey(partition)) {
        changes.add(
            new ReplicaPlan.Assignment(partition.partition(), replicas, target.get(partition)));
      }
    });
    return new ReplicaPlan(topic.name(), changes);
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, ReplicaPlan plan) {
    if (plan.partitions().isEmpty()) {
      return CompletableFuture.completedFuture(plan);
    }
    var topic = new ReassignableTopic().setName(plan.topic());
    for (ReplicaPlan.Assignment change : plan.partitions()) {
      topic
          .partitions()
          .add(
              new ReassignablePartition()
                  .setPartitionIndex(change.partition())
                  .setReplicas(change.target()));
    }
    var request =
        new AlterPartitionReassignmentsRequestData()
            .setTimeoutMs(OperationDispatcher.TIMEOUT_MS)
            .setTopics(List.of(topic));
    return apis.call(context.caller().asking(ApiKeys.ALTER_PARTITION_REASSIGNMENTS), request)
        .thenAccept(response -> requireSuccess((AlterPartitionReassignmentsResponseData) response));
  }

  private static void requireSuccess(AlterPartitionReassignmentsResponseData response) {
    Errors.forCode(response.errorCode()).maybeThrow();
    for (var topic : response.responses()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != Errors.NONE.code()) {
          throw Errors.forCode(partition.errorCode()).exception(partition.errorMessage());
        }
      }
    }
  }

  @Override
  public AuditEntry auditEntry(ReplicaPlan.Request request) {
    return new AuditEntry(
        ResourceType.TOPIC, request.topic(), "replication factor " + request.factor());
  }
}
