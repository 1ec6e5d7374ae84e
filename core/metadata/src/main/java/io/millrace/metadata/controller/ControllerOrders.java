package io.millrace.metadata.controller;

import io.millrace.metadata.balance.BalanceOrders;
import io.millrace.metadata.balance.Plan;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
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
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.image.ConfigurationImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.config.QuotaConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what the balancer decides, as an administrator would: by a reassignment, and by
/// election of preferred leaders. Any thread; answers come on the controller's.
///
/// The new replicas get [ReassignmentThrottles] first, so that the brokers'
/// `leader.replication.throttled.rate` and `follower.replication.throttled.rate` apply to them. If
/// a broker has such a rate and the throttles are refused, as during an upgrade, nothing moves.
public final class ControllerOrders implements BalanceOrders {

  private static final Logger LOG = LoggerFactory.getLogger(ControllerOrders.class);

  private static final int TIMEOUT_MS = 30_000;

  private static final ControllerRequestContext CONTEXT =
      OwnRequests.context(new RequestHeaderData().setClientId("balancer"), OptionalLong.empty());

  private final Controller controller;
  private final Reassignments reassignments;

  public ControllerOrders(Controller controller, Reassignments reassignments) {
    this.controller = controller;
    this.reassignments = reassignments;
  }

  @Override
  public void move(List<Plan.Change> changes, MetadataImage image) {
    controller
        .incrementalAlterConfigs(CONTEXT, throttles(changes), false, false)
        .thenCompose(results -> {
          if (hasThrottledRate(image)) {
            for (ApiError error : results.values()) {
              if (error.isFailure()) {
                throw error.exception();
              }
            }
          }
          return reassignments.alter(CONTEXT, request(changes));
        })
        .whenComplete((answer, failure) -> {
          if (failure != null) {
            LOG.info("Balancer: the controller rejected the change: {}", failure.toString());
          } else {
            answer.responses().forEach(ControllerOrders::tellRefusal);
          }
        });
  }

  private static void tellRefusal(
      AlterPartitionReassignmentsResponseData.ReassignableTopicResponse topic) {
    topic.partitions().stream()
        .filter(partition -> partition.errorCode() != Errors.NONE.code())
        .forEach(partition ->
            LOG.info(
                "Balancer: {}-{} is refused: {}",
                topic.name(),
                partition.partitionIndex(),
                partition.errorMessage()));
  }

  private static AlterPartitionReassignmentsRequestData request(List<Plan.Change> changes) {
    Map<String, ReassignableTopic> topics = new TreeMap<>();
    for (Plan.Change change : changes) {
      topics
          .computeIfAbsent(
              change.partition().topic(), name -> new ReassignableTopic().setName(name))
          .partitions()
          .add(
              new ReassignablePartition()
                  .setPartitionIndex(change.partition().partition())
                  .setReplicas(change.to()));
    }
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.copyOf(topics.values()));
  }

  private static Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> throttles(
      List<Plan.Change> changes) {
    Map<String, List<NewReplica>> added = new TreeMap<>();
    for (Plan.Change change : changes) {
      for (int broker : change.to()) {
        if (!change.from().contains(broker)) {
          added
              .computeIfAbsent(change.partition().topic(), _ -> new ArrayList<>())
              .add(new NewReplica(change.partition().partition(), broker));
        }
      }
    }
    Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> settings = new LinkedHashMap<>();
    added.forEach((topic, replicas) -> {
      var throttles = ReassignmentThrottles.of(replicas, ReassignmentThrottles.BROKER_RATES);
      settings.put(
          new ConfigResource(ConfigResource.Type.TOPIC, topic),
          Map.of(
              ReassignmentThrottles.KEY,
              Map.entry(OpType.APPEND, Objects.requireNonNull(throttles.value()))));
    });
    return settings;
  }

  private static boolean hasThrottledRate(MetadataImage image) {
    return image.configs().resourceData().values().stream()
        .map(ConfigurationImage::data)
        .anyMatch(settings ->
            settings.containsKey(QuotaConfig.LEADER_REPLICATION_THROTTLED_RATE_CONFIG)
                || settings.containsKey(QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG));
  }

  @Override
  public void lead(List<TopicPartition> partitions) {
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
