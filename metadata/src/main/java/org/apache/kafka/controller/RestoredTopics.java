package org.apache.kafka.controller;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.TopicRecord;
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
          var created = replication.createTopics(context, request, Set.of(), true);
          if (created.records().isEmpty()) {
            return created;
          }
          List<ApiMessageAndVersion> records = new ArrayList<>(created.records());
          for (ApiMessageAndVersion record : records) {
            if (record.message() instanceof TopicRecord topic) {
              topic.setTopicId(topicId);
            } else if (record.message() instanceof PartitionRecord partition) {
              partition.setTopicId(topicId).setLeaderEpoch(leaderEpoch);
            }
          }
          if (nextProducerId(controller) < firstProducerId) {
            records.add(
                new ApiMessageAndVersion(
                    new ProducerIdsRecord()
                        .setBrokerId(-1)
                        .setBrokerEpoch(-1)
                        .setNextProducerId(firstProducerId),
                    (short) 0));
          }
          created.response().topics().forEach(topic -> topic.setTopicId(topicId));
          return ControllerResult.atomicOf(records, created.response());
        });
  }

  /// An image may lag, and a record that lowers the id would stop every controller.
  private static long nextProducerId(QuorumController controller)
      throws ReflectiveOperationException {
    Field field = QuorumController.class.getDeclaredField("producerIdControlManager");
    field.setAccessible(true);
    return ((ProducerIdControlManager) field.get(controller)).nextProducerBlock().firstProducerId();
  }
}
