package io.millrace.connect.cdc.verify;

import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Reads a topic in steps, each up to the end offsets at its start. A topic that does not exist is
/// empty.
final class TopicReader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  interface Handler {
    void accept(ConsumerRecord<byte[], byte[]> record) throws IOException;
  }

  private final Admin admin;
  private final String topic;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Map<TopicPartition, Long> positions;

  /// @param start for other partitions, the log start offset
  TopicReader(
      Admin admin,
      Map<String, Object> client,
      String topic,
      IsolationLevel isolation,
      Map<TopicPartition, Long> start) {
    this.admin = admin;
    this.topic = topic;
    this.positions = new HashMap<>(start);
    Map<String, Object> config = new HashMap<>(client);
    config.remove("group.id");
    config.putAll(
        Map.of(
            "isolation.level",
            isolation.toString(),
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false,
            "allow.auto.create.topics",
            false,
            "fetch.max.wait.ms",
            50,
            "fetch.max.bytes",
            4 << 20));
    consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  Map<TopicPartition, Long> positions() {
    return Map.copyOf(positions);
  }

  /// Waits for the transactions that are open now, if it reads only committed records.
  void readToEnd(Handler handler) throws IOException {
    Map<TopicPartition, Long> ends = TopicOffsets.of(admin, topic, OffsetSpec.latest());
    ends.entrySet().removeIf(end -> end.getValue() <= positions.getOrDefault(end.getKey(), 0L));
    consumer.assign(ends.keySet());
    consumer.resume(ends.keySet());
    positions.forEach((partition, offset) -> {
      if (ends.containsKey(partition)) {
        consumer.seek(partition, offset);
      }
    });
    while (consumer.paused().size() < ends.size()) {
      var records = consumer.poll(POLL);
      for (var end : ends.entrySet()) {
        for (var record : records.records(end.getKey())) {
          if (record.offset() < end.getValue()) {
            handler.accept(record);
          }
        }
        long position = Math.min(end.getValue(), consumer.position(end.getKey()));
        if (!Objects.equals(positions.put(end.getKey(), position), position)) {
          Deadline.current().renew();
        }
        if (position == end.getValue()) {
          consumer.pause(List.of(end.getKey()));
        }
      }
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
