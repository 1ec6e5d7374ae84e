package io.millrace.console.change;

import io.millrace.admin.client.ClusterClients;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// The last changes in the audit topic, to which all nodes write. Each look reads what is new since
/// the one before. Belongs to one guard.
final class AuditTopicEnd {

  /// Sign-ins and refusals are in the topic, too.
  private static final long FIRST_LOOK = 5_000;

  private static final int MOST = 5_000;
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private final ClusterClients clients;
  private final String topic;
  private final Map<TopicPartition, Long> read = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();

  AuditTopicEnd(ClusterClients clients, String topic) {
    this.clients = clients;
    this.topic = topic;
  }

  /// In the order in which they came here. What cannot be read now comes with a later look.
  List<Change> read() {
    try (Consumer<byte[], byte[]> consumer =
        clients.consumer(Map.of("default.api.timeout.ms", 4_000, "request.timeout.ms", 4_000))) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(it -> new TopicPartition(topic, it.partition()))
              .toList();
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
      consumer.assign(partitions);
      ends.forEach((partition, end) -> {
        long from = Math.max(starts.getOrDefault(partition, 0L), end - FIRST_LOOK);
        long next = Math.max(from, read.getOrDefault(partition, 0L));
        // The topic was made anew where it ends before that.
        consumer.seek(partition, Math.min(next, end));
      });
      long beganNanos = System.nanoTime();
      while (ends.entrySet().stream().anyMatch(it -> consumer.position(it.getKey()) < it.getValue())
          && System.nanoTime() - beganNanos < PATIENCE_NANOS) {
        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofMillis(500))) {
          take(each);
        }
      }
      partitions.forEach(partition -> read.put(partition, consumer.position(partition)));
    } catch (KafkaException _) {
      // The topic is missing, or nobody leads it: the log of each node tells that.
    }
    return List.copyOf(changes);
  }

  private void take(ConsumerRecord<byte[], byte[]> line) {
    Change change =
        line.value() == null ? null : Change.of(new String(line.value(), StandardCharsets.UTF_8));
    if (change != null) {
      changes.add(change);
      if (changes.size() > MOST) {
        changes.removeFirst();
      }
    }
  }
}
