package io.millrace.cli.tier;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.client.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// Tells a cluster of segments that are in its store already, by Kafka's records in
/// `__remote_log_metadata`.
final class SegmentAnnouncer implements AutoCloseable {
  private static final String TOPIC = "__remote_log_metadata";

  private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
  private final Admin admin;
  private final Producer<byte[], byte[]> producer;

  SegmentAnnouncer(Admin admin, ClientOptions client) {
    this.admin = admin;
    Map<String, Object> config = new HashMap<>(client.connect());
    // Only this client id may write to internal topics.
    config.put(ProducerConfig.CLIENT_ID_CONFIG, "__admin_client");
    config.put(ProducerConfig.ACKS_CONFIG, "all");
    config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /// Returns when all records are committed. Repeating them does no harm.
  void announce(List<RemoteLogSegmentMetadata> segments) {
    requireTopic();
    var partitioner = new RemoteLogMetadataTopicPartitioner(producer.partitionsFor(TOPIC).size());
    AtomicReference<Exception> failure = new AtomicReference<>();
    for (RemoteLogSegmentMetadata segment : segments) {
      for (RemoteLogMetadata record : List.of(started(segment), finished(segment))) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    TOPIC,
                    partitioner.metadataPartition(segment.topicIdPartition()),
                    null,
                    serde.serialize(record)),
                (_, failed) -> failure.compareAndSet(null, failed));
      }
    }
    producer.flush();
    if (failure.get() instanceof Exception failed) {
      throw Failures.of("topic " + TOPIC, failed);
    }
  }

  /// Brokers create the topic, by their own settings, when they see the first tiered topic.
  private void requireTopic() {
    if (exists()) {
      return;
    }
    String first = "millrace-restore-" + UUID.randomUUID();
    Failures.await(
        "topic " + first,
        admin
            .createTopics(
                List.of(
                    new NewTopic(first, 1, (short) 1)
                        .configs(Map.of(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "true"))))
            .all());
    try {
      Patience.until(this::exists, "the brokers do not create " + TOPIC);
    } finally {
      Failures.await("topic " + first, admin.deleteTopics(List.of(first)).all());
    }
  }

  private boolean exists() {
    return !Failures.failedWith(
        UnknownTopicOrPartitionException.class,
        admin.describeTopics(List.of(TOPIC)).topicNameValues(),
        TOPIC);
  }

  private static RemoteLogMetadata started(RemoteLogSegmentMetadata it) {
    return new RemoteLogSegmentMetadata(
        it.remoteLogSegmentId(),
        it.startOffset(),
        it.endOffset(),
        it.maxTimestampMs(),
        it.brokerId(),
        it.eventTimestampMs(),
        it.segmentSizeInBytes(),
        it.segmentLeaderEpochs(),
        it.isTxnIdxEmpty());
  }

  private static RemoteLogMetadata finished(RemoteLogSegmentMetadata it) {
    return new RemoteLogSegmentMetadataUpdate(
        it.remoteLogSegmentId(),
        it.eventTimestampMs(),
        it.customMetadata(),
        RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
        it.brokerId());
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
