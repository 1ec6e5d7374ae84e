package io.millrace.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class SaltedOrderTest {

  private final SaltedKeys keys = new SaltedKeys(Map.of(SaltedKeys.KEYS, "DFW"));
  private final SaltedOrder<String> order = new SaltedOrder<>(keys, Map.of("t", 2), 1_000);

  private static ConsumerRecord<byte[], String> record(
      int partition, long offset, long timestamp, String key) {
    return new ConsumerRecord<>(
        "t",
        partition,
        offset,
        timestamp,
        TimestampType.CREATE_TIME,
        3,
        5,
        key.getBytes(StandardCharsets.UTF_8),
        key + "@" + timestamp,
        new RecordHeaders(),
        Optional.empty());
  }

  @SafeVarargs
  private List<String> poll(long nowMs, ConsumerRecord<byte[], String>... records) {
    Map<TopicPartition, List<ConsumerRecord<byte[], String>>> polled = new LinkedHashMap<>();
    for (ConsumerRecord<byte[], String> record : records) {
      polled
          .computeIfAbsent(new TopicPartition("t", record.partition()), _ -> new ArrayList<>())
          .add(record);
    }
    return order.add(new ConsumerRecords<>(polled, Map.of()), nowMs).stream()
        .map(ConsumerRecord::value)
        .toList();
  }

  @Test
  void aSaltedKeyComesInTheOrderOfItsTimestamps() {
    assertThat(poll(0, record(0, 0, 10, "DFW"), record(0, 1, 30, "DFW"), record(0, 2, 31, "LAS")))
        .as("partition 1 may have an older one")
        .containsExactly("LAS@31");
    assertThat(order.done())
        .as("held records are read again after a crash")
        .containsExactly(Map.entry(new TopicPartition("t", 0), new OffsetAndMetadata(0)));

    assertThat(poll(5, record(1, 0, 20, "DFW"), record(1, 1, 40, "LAS")))
        .containsExactly("LAS@40", "DFW@10", "DFW@20", "DFW@30");
    assertThat(order.done())
        .containsEntry(new TopicPartition("t", 0), new OffsetAndMetadata(3))
        .containsEntry(new TopicPartition("t", 1), new OffsetAndMetadata(2));
  }

  @Test
  void aPartitionAtRestHoldsNobodyForLong() {
    assertThat(poll(0, record(0, 0, 10, "DFW"))).isEmpty();
    assertThat(poll(999)).isEmpty();
    assertThat(poll(1_000)).containsExactly("DFW@10");
  }

  @Test
  void whatAnotherConsumerReadsNowIsForgotten() {
    poll(0, record(0, 0, 10, "DFW"));
    order.onRevoked(List.of(new TopicPartition("t", 0)));

    assertThat(poll(5_000)).isEmpty();
    assertThat(order.done()).isEmpty();
  }
}
