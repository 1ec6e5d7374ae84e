package io.millrace.cli.records;

import io.millrace.admin.client.Futures;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Names the offset of a batch that Kafka's clients cannot decode. The consumer reports only its
/// partition, and the share consumer not even that.
final class UnreadableBatches {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long SEARCH_NS = TimeUnit.SECONDS.toNanos(10);

  private UnreadableBatches() {}

  /// @return `failure` if it is not about such a batch
  static RuntimeException explain(KafkaException failure, Consumer<?, ?> consumer, String remedy) {
    for (TopicPartition partition : consumer.assignment()) {
      if (String.valueOf(failure.getMessage())
          .contains("the next record from " + partition + ". ")) {
        String batch =
            "the batch at offset %d of %s cannot be read"
                .formatted(consumer.position(partition), partition);
        return new CommandFailure(
            ExitCode.FAILED,
            Failures.of(batch, failure).message(),
            "millrace log dump of the partition's directory shows its last offset; " + remedy,
            failure);
      }
    }
    return failure;
  }

  /// Whether a share consumer's failure may come from a codec or a malformed record.
  static boolean mayHaveCaused(KafkaException failure) {
    return failure.getClass() == KafkaException.class || failure instanceof InvalidRecordException;
  }

  /// Reads a share group's unfinished records with a plain consumer, for a limited time.
  ///
  /// @return null if it finds no such batch
  static @Nullable CommandFailure search(
      Map<String, Object> client, String group, List<String> topics) {
    Map<String, Object> config = new HashMap<>(client);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", "false");
    config.put("allow.auto.create.topics", "false");
    try (Admin admin = DeadlineAdmin.create(client);
        var consumer =
            new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      Map<TopicPartition, SharePartitionOffsetInfo> starts =
          Futures.get(
              admin
                  .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                  .partitionsToOffsetInfo(group));
      List<TopicPartition> partitions =
          starts.keySet().stream().filter(it -> topics.contains(it.topic())).toList();
      consumer.assign(partitions);
      for (TopicPartition partition : partitions) {
        if (starts.get(partition) instanceof SharePartitionOffsetInfo info) {
          consumer.seek(partition, info.startOffset());
        }
      }
      return readToEnd(consumer);
    } catch (KafkaException _) {
      return null;
    }
  }

  private static @Nullable CommandFailure readToEnd(Consumer<?, ?> consumer) {
    Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
    long startNs = System.nanoTime();
    try {
      while (System.nanoTime() - startNs < SEARCH_NS
          && ends.entrySet().stream()
              .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        consumer.poll(POLL);
      }
      return null;
    } catch (KafkaException e) {
      String remedy = "the group skips it after share.delivery.count.limit attempts";
      return explain(e, consumer, remedy) instanceof CommandFailure found ? found : null;
    }
  }
}
