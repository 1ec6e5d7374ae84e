package io.millrace.toolkit.tier;

import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogTopic;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.Brokers;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Tells a cluster of segments that are in its store already, by Kafka's records in
/// `__remote_log_metadata`.
public final class SegmentAnnouncer implements AutoCloseable {
  private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
  private final Admin admin;
  private final CatalogTopic wanted;
  private final Producer<byte[], byte[]> producer;

  public SegmentAnnouncer(Admin admin, Map<String, Object> connection, StoreSettings settings) {
    this.wanted =
        CatalogTopic.of(
            new AbstractConfig(RemoteLogManagerConfig.configDef(), settings.originals(), false));
    this.admin = admin;
    Map<String, Object> config = new HashMap<>(connection);

    config.put(ProducerConfig.ACKS_CONFIG, "all");
    config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    // Each request waits for a sync.
    config.put(ProducerConfig.BATCH_SIZE_CONFIG, 1 << 18);
    producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /// Returns when all records are committed. Repeating them does no harm.
  public void announce(List<RemoteLogSegmentMetadata> segments) {
    requireTopic();
    var partitioner =
        new RemoteLogMetadataTopicPartitioner(producer.partitionsFor(Catalog.TOPIC).size());
    Deadline deadline = Deadline.current();
    AtomicReference<Exception> failure = new AtomicReference<>();
    for (RemoteLogSegmentMetadata segment : segments) {
      for (Change change : Change.announcing(segment)) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    Catalog.TOPIC,
                    partitioner.metadataPartition(segment.topicIdPartition()),
                    null,
                    serde.serialize(change.record())),
                (_, failed) -> {
                  if (failed == null) {
                    deadline.renew();
                  } else {
                    failure.compareAndSet(null, failed);
                  }
                });
      }
    }
    producer.flush();
    if (failure.get() instanceof Exception failed) {
      throw Failures.of("topic " + Catalog.TOPIC, failed);
    }
  }

  /// Brokers create the topic only when they see a tiered topic, and that is too late here.
  private void requireTopic() {
    short replicas = wanted.replicasAmong(Brokers.registered("brokers", admin).size());
    var created =
        admin
            .createTopics(
                List.of(
                    new NewTopic(Catalog.TOPIC, wanted.partitions(), replicas)
                        .configs(wanted.settings(replicas))))
            .values();
    if (!Failures.failedWith(TopicExistsException.class, created, Catalog.TOPIC)) {
      Failures.await("topic " + Catalog.TOPIC, created, Catalog.TOPIC);
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
