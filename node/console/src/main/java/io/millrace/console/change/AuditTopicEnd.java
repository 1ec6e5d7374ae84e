package io.millrace.console.change;

import io.millrace.admin.client.ClusterClients;
import io.millrace.console.call.Coverage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

  /// Sign-ins and refusals are in the topic too, so reading all of it may take several calls.
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private final ClusterClients clients;
  private final String topic;
  private final Map<TopicPartition, Long> read = new HashMap<>();
  private final RecentChanges changes;

  AuditTopicEnd(ClusterClients clients, String topic, RecentChanges changes) {
    this.changes = changes;
    this.clients = clients;
    this.topic = topic;
  }

  /// What cannot be read now comes with a later look.
  Coverage read() {
    try (Consumer<byte[], byte[]> consumer =
        clients.consumer(Map.of("default.api.timeout.ms", 4_000, "request.timeout.ms", 4_000))) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(it -> new TopicPartition(topic, it.partition()))
              .toList();
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
      if (partitions.isEmpty()) {
        return Coverage.failed("The audit topic " + topic + " does not exist.");
      }
      consumer.assign(partitions);
      ends.forEach((partition, end) -> {
        long next = read.getOrDefault(partition, 0L);
        // A topic that ends before that was created again.
        consumer.seek(
            partition, Math.max(starts.getOrDefault(partition, 0L), next > end ? 0 : next));
      });
      long beganNanos = System.nanoTime();
      while (ends.entrySet().stream().anyMatch(it -> consumer.position(it.getKey()) < it.getValue())
          && System.nanoTime() - beganNanos < PATIENCE_NANOS) {
        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofMillis(500))) {
          if (each.value() != null) {
            changes.add(new String(each.value(), StandardCharsets.UTF_8));
          }
        }
      }
      partitions.forEach(partition -> read.put(partition, consumer.position(partition)));
      return Coverage.cut("The newest changes are not read yet.")
          .when(
              ends.entrySet().stream()
                  .anyMatch(it -> consumer.position(it.getKey()) < it.getValue()));
    } catch (KafkaException _) {
      return Coverage.failed("The audit topic " + topic + " cannot be read.");
    }
  }
}
