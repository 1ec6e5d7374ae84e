package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Writes, reads and compares topics of two clusters.
final class Topics {
  private Topics() {}

  /// Writes the values `prefix-0`, `prefix-1` and so on, each with itself as its key.
  static List<String> write(Clients clients, String topic, String prefix, int count) {
    List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
    // On a new partition, Kafka can reject the first batch and accept the second.
    try (var producer = clients.producer("max.in.flight.requests.per.connection", 1)) {
      values.stream()
          .map(value -> producer.send(new ProducerRecord<>(topic, value, value)))
          .toList()
          .forEach(Clients::get);
    }
    return values;
  }

  static List<String> values(Clients clients, String topic) {
    return read(clients, topic).stream().map(ConsumerRecord::value).toList();
  }

  private static List<ConsumerRecord<String, String>> read(Clients clients, String topic) {
    return clients.readAll(
        topic, "isolation.level", "read_committed", "allow.auto.create.topics", false);
  }

  /// Waits until both clusters have the same records, with the same offsets, epochs and timestamps.
  static void awaitEqual(Clients source, Clients mirror, String topic) {
    Await.untilAsserted(
        topic + " is mirrored",
        () ->
            assertThat(read(mirror, topic))
                .isNotEmpty()
                .hasToString(read(source, topic).toString()));
  }

  static void commit(Clients clients, String group, String topic, long offset) {
    clients.commit(group, new TopicPartition(topic, 0), offset);
  }

  static Map<TopicPartition, Long> committed(Clients clients, String group) {
    return clients.committed(group).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().offset()));
  }
}
