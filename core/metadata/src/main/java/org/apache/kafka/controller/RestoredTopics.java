package org.apache.kafka.controller;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Creates a topic under the id that it had in another cluster, for which Kafka has no request.
public final class RestoredTopics {
  private RestoredTopics() {}

  /// Lets the controller check and place the request's one topic as usual, and changes the records
  /// before they are written. Any thread.
  ///
  /// @param firstProducerId no later block of producer ids begins below it
  public static CompletableFuture<CreateTopicsResponseData> create(
      QuorumController controller,
      ControllerRequestContext context,
      CreateTopicsRequestData request,
      Uuid topicId,
      int leaderEpoch,
      long firstProducerId) {
    return controller.appendWriteEvent(
        "restoreTopic",
        context.deadlineNs(),
        () -> {
          ReplicationControlManager replication = controller.replicationControl();
          if (replication.getTopic(topicId) != null) {
            throw new TopicExistsException("A topic with the id " + topicId + " already exists.");
          }
          var created = createDespiteCordons(controller, context, request);
          if (created.records().isEmpty()) {
            return created;
          }
          List<ApiMessageAndVersion> records = new ArrayList<>(created.records());
          assign(records, topicId, leaderEpoch);
          skipProducerIds(controller, firstProducerId, records);
          created.response().topics().forEach(topic -> topic.setTopicId(topicId));
          return ControllerResult.atomicOf(records, created.response());
        });
  }

  /// A restore assigns the brokers that already have the records, and Kafka would refuse cordoned
  /// ones. Their registrations are replaced only within this call, so no other event sees that.
  private static ControllerResult<CreateTopicsResponseData> createDespiteCordons(
      QuorumController controller,
      ControllerRequestContext context,
      CreateTopicsRequestData request) {
    Map<Integer, BrokerRegistration> brokers = controller.clusterControl().brokerRegistrations();
    boolean assigned = request.topics().stream().noneMatch(it -> it.assignments().isEmpty());
    List<BrokerRegistration> cordoned =
        brokers.values().stream().filter(it -> assigned && !it.hasUncordonedDirs()).toList();
    try {
      cordoned.forEach(it ->
          brokers.put(
              it.id(),
              it.cloneWith(
                  Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(List.of()))));
      return controller.replicationControl().createTopics(context, request, Set.of(), true);
    } finally {
      cordoned.forEach(it -> brokers.put(it.id(), it));
    }
  }

  /// Replaces the topic id and the leader epoch in the records of new partitions.
  static void assign(List<ApiMessageAndVersion> records, Uuid topicId, int leaderEpoch) {
    for (ApiMessageAndVersion record : records) {
      if (record.message() instanceof TopicRecord topic) {
        topic.setTopicId(topicId);
      } else if (record.message() instanceof PartitionRecord partition) {
        partition.setTopicId(topicId).setLeaderEpoch(leaderEpoch);
      }
    }
  }

  static void skipProducerIds(
      QuorumController controller, long firstProducerId, List<ApiMessageAndVersion> records)
      throws ReflectiveOperationException {
    if (nextProducerId(controller) < firstProducerId) {
      records.add(
          new ApiMessageAndVersion(
              new ProducerIdsRecord()
                  .setBrokerId(-1)
                  .setBrokerEpoch(-1)
                  .setNextProducerId(firstProducerId),
              (short) 0));
    }
  }

  /// An image may lag, and a record that lowers the id would stop every controller.
  static long nextProducerId(QuorumController controller) throws ReflectiveOperationException {
    return part(controller, "producerIdControlManager", ProducerIdControlManager.class)
        .nextProducerBlock()
        .firstProducerId();
  }

  /// A part of the controller that has no accessor.
  static <T> T part(QuorumController controller, String name, Class<T> type)
      throws ReflectiveOperationException {
    Field field = QuorumController.class.getDeclaredField(name);
    field.setAccessible(true);
    return type.cast(field.get(controller));
  }
}
