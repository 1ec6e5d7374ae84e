package io.millrace.benchmark.queue;

import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.row.Trial;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A new group with `share.order=key`, of Java share consumers with default settings. It fails if a
/// record is processed after a later one of its key.
final class OrderedWorkers implements AutoCloseable {
  private final List<Background> workers = new ArrayList<>();
  private final Map<ByteBuffer, Long> latestOffsets = new ConcurrentHashMap<>();
  private final AtomicLong accepted = new AtomicLong();

  /// @param job returns whether it has succeeded; otherwise the record is released
  /// @param retryWait before each further delivery, also after a connection has lost its locks
  OrderedWorkers(
      Trial run,
      Topic topic,
      int count,
      String retryWait,
      Predicate<ConsumerRecord<byte[], byte[]>> job) {
    LoadException.require(!run.isKafka(), "Kafka has no order by key; use --against none");
    String group = run.newName();
    var changes =
        Stream.of(
                new ConfigEntry("share.auto.offset.reset", "earliest"),
                new ConfigEntry("share.order", "key"),
                new ConfigEntry("share.retry.schedule", retryWait))
            .map(it -> new AlterConfigOp(it, AlterConfigOp.OpType.SET))
            .toList();
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    run.admin().get(group, it -> it.incrementalAlterConfigs(Map.of(resource, changes)).all());
    Map<String, Object> settings =
        topic
            .client()
            .with("group.id", group)
            .with("share.acknowledgement.mode", "explicit")
            .settings();
    for (int i = 0; i < count; i++) {
      workers.add(new Background("worker", stopped -> work(settings, topic, job, stopped)));
    }
  }

  private void work(
      Map<String, Object> settings,
      Topic topic,
      Predicate<ConsumerRecord<byte[], byte[]>> job,
      BooleanSupplier stopped) {
    try (var consumer =
        new KafkaShareConsumer<>(
            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic.name()));
      while (!stopped.getAsBoolean()) {
        for (var record : consumer.poll(Duration.ofMillis(500))) {
          boolean succeeded = !stopped.getAsBoolean() && job.test(record);
          long latest =
              latestOffsets.merge(ByteBuffer.wrap(record.key()), record.offset(), Math::max);
          LoadException.require(latest == record.offset(), "a record was processed out of turn");
          consumer.acknowledge(
              record, succeeded ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
          accepted.addAndGet(succeeded ? 1 : 0);
        }
      }
    }
  }

  /// Throws if a worker has failed.
  long accepted() {
    workers.forEach(Background::check);
    return accepted.get();
  }

  @Override
  public void close() {
    workers.forEach(Background::stop);
    workers.forEach(Background::close);
  }
}
