package io.millrace.metadata.controller;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import io.millrace.metadata.link.LinkUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.EligibleLeaders;
import org.apache.kafka.controller.LinkRecords;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.image.ConfigurationImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.config.QuotaConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The balancer's requests to the controller in its own process. Any thread; futures complete on
/// the controller's.
///
/// New replicas get [ReassignmentThrottles] first, so that the brokers'
/// `leader.replication.throttled.rate` and `follower.replication.throttled.rate` apply to them. If
/// a broker has such a rate and the throttles are refused, as during an upgrade, nothing moves.
public final class BalancerRequests {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.controller.ControllerOrders");

  /// As a target, cancels the running reassignment.
  public static final List<Integer> CANCEL = List.of();

  private static final int TIMEOUT_MS = 30_000;

  private static final ControllerRequestContext CONTEXT =
      OwnRequests.context(new RequestHeaderData().setClientId("balancer"), OptionalLong.empty());

  private final QuorumController controller;
  private final Reassignments reassignments;

  public BalancerRequests(ControllerHost host) {
    this.controller = host.controller();
    this.reassignments = host.reassignments();
  }

  /// Starts or cancels reassignments. It skips each partition that has changed since `image`, so
  /// that a concurrent reassignment by an operator wins.
  ///
  /// @return the partitions that the controller has refused; never fails
  public CompletableFuture<List<TopicPartition>> reassign(
      Map<TopicPartition, List<Integer>> targets, MetadataImage image) {
    Map<TopicPartition, Integer> epochs = new LinkedHashMap<>();
    targets.keySet().forEach(it -> epochs.put(it, registration(image, it).partitionEpoch));
    return reassignments
        .betweenRequests(() ->
            EligibleLeaders.unchanged(controller, CONTEXT, epochs)
                .thenCompose(unchanged -> {
                  Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
                  unchanged.forEach(it -> current.put(it, targets.get(it)));
                  return throttle(current, image)
                      .thenCompose(_ -> reassignments.start(CONTEXT, request(current)));
                }))
        .thenApply(BalancerRequests::refused)
        .exceptionally(failure -> {
          LOG.info("Balancer: the controller rejected the change: {}", failure.toString());
          return List.copyOf(targets.keySet());
        });
  }

  /// Writes to the metadata's tables, unless they have changed meanwhile.
  public void store(LinkUpdate update) {
    var _ = LinkRecords.write(controller, CONTEXT, update.toRequest());
  }

  private static PartitionRegistration registration(MetadataImage image, TopicPartition partition) {
    return Objects.requireNonNull(
        image.topics().getTopic(partition.topic()).partitions().get(partition.partition()));
  }

  private static List<TopicPartition> refused(AlterPartitionReassignmentsResponseData response) {
    List<TopicPartition> refused = new ArrayList<>();
    for (var topic : response.responses()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != Errors.NONE.code()) {
          refused.add(new TopicPartition(topic.name(), partition.partitionIndex()));
          LOG.info("Balancer: {} is refused: {}", refused.getLast(), partition.errorMessage());
        }
      }
    }
    return refused;
  }

  private static AlterPartitionReassignmentsRequestData request(
      Map<TopicPartition, List<Integer>> targets) {
    Map<String, ReassignableTopic> topics = new TreeMap<>();
    targets.forEach((partition, target) ->
        topics
            .computeIfAbsent(partition.topic(), name -> new ReassignableTopic().setName(name))
            .partitions()
            .add(
                new ReassignablePartition()
                    .setPartitionIndex(partition.partition())
                    .setReplicas(target.equals(CANCEL) ? null : target)));
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.copyOf(topics.values()));
  }

  private CompletableFuture<Void> throttle(
      Map<TopicPartition, List<Integer>> targets, MetadataImage image) {
    Map<String, List<NewReplica>> added = new TreeMap<>();
    targets.forEach((partition, target) -> {
      for (int broker : target) {
        if (!Replicas.contains(registration(image, partition).replicas, broker)) {
          added
              .computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
              .add(new NewReplica(partition.partition(), broker));
        }
      }
    });
    Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> settings = new LinkedHashMap<>();
    added.forEach((topic, replicas) -> {
      var throttles = ReassignmentThrottles.of(replicas, ReassignmentThrottles.BROKER_RATES);
      settings.put(
          new ConfigResource(ConfigResource.Type.TOPIC, topic),
          Map.of(
              ReassignmentThrottles.KEY,
              Map.entry(OpType.APPEND, Objects.requireNonNull(throttles.value()))));
    });
    return controller
        .incrementalAlterConfigs(CONTEXT, settings, false, false)
        .thenAccept(results -> {
          for (ApiError error : results.values()) {
            if (error.isFailure() && hasThrottledRate(image)) {
              throw error.exception();
            }
          }
        });
  }

  private static boolean hasThrottledRate(MetadataImage image) {
    return image.configs().resourceData().values().stream()
        .map(ConfigurationImage::data)
        .anyMatch(settings ->
            settings.containsKey(QuotaConfig.LEADER_REPLICATION_THROTTLED_RATE_CONFIG)
                || settings.containsKey(QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG));
  }

  /// Elects the preferred leaders.
  public void elect(List<TopicPartition> partitions) {
    ElectLeadersRequestData request =
        new ElectLeadersRequestData().setElectionType((byte) 0).setTimeoutMs(TIMEOUT_MS);
    for (TopicPartition partition : partitions) {
      TopicPartitions topic = request.topicPartitions().find(partition.topic());
      if (topic == null) {
        topic = new TopicPartitions().setTopic(partition.topic());
        request.topicPartitions().add(topic);
      }
      topic.partitions().add(partition.partition());
    }
    controller
        .electLeaders(CONTEXT, request)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.info("Balancer: the preferred leader election failed: {}", failure.toString());
          }
        });
  }
}
