package io.millrace.management;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Usage;
import io.millrace.admin.health.ImageFacts;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.admin.replica.ReplicationFactor;
import io.millrace.management.review.ChangeSender;
import io.millrace.management.review.MetadataFacts;
import io.millrace.management.review.Reviewer;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.Replicas;

/// Serves `replication-factor`.
public record ReplicationFactorChange(ChangeSender sender, DirectoryProbe disks, Reviewer reviewer)
    implements ChangeHandler<ReplicaPlan.Request, ReplicaPlan> {

  @Override
  public CompletionStage<ReplicaPlan> plan(OperationContext context, ReplicaPlan.Request request) {
    context.require(AclOperation.DESCRIBE, ResourceType.TOPIC, request.topic());
    return disks.directories(context.caller()).thenApply(directories -> plan(request, directories));
  }

  private ReplicaPlan plan(
      ReplicaPlan.Request request, Map<Integer, Map<String, LogDirDescription>> directories) {
    MetadataFacts facts = reviewer.facts();
    MetadataImage now = facts.image();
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
    return new ReplicaPlan(
        topic.name(),
        changes,
        Reviewer.review(reassignment(topic.name(), changes), facts, Usage.UNKNOWN));
  }

  private static Reassign reassignment(String topic, List<ReplicaPlan.Assignment> changes) {
    Map<Integer, List<Integer>> replicas = new TreeMap<>();
    changes.forEach(it -> replicas.put(it.partition(), it.target()));
    return new Reassign(topic, replicas);
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, ReplicaPlan plan) {
    if (plan.partitions().isEmpty()) {
      return CompletableFuture.completedFuture(plan);
    }
    return sender.send(
        context.caller(),
        plan.review().requiredConsent(),
        reassignment(plan.topic(), plan.partitions()),
        reviewer.images().get());
  }

  @Override
  public AuditEntry auditEntry(ReplicaPlan.Request request) {
    return new AuditEntry(
        ResourceType.TOPIC, request.topic(), "replication factor " + request.factor());
  }
}
