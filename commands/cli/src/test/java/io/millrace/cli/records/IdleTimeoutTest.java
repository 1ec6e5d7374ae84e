package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.cli.client.ClientWarnings;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.MockShareConsumer;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// With the shortest `--idle-timeout`, polls without records end `consume` only if nothing is left.
class IdleTimeoutTest {
  private static final TopicPartition PARTITION = new TopicPartition("jobs", 0);

  private final Console console = CommandRun.silentConsole();
  private final ConsumeOutput out = new ConsumeOutput(console, false);
  private final Extent extent = new Extent();
  private final List<Long> printed = new ArrayList<>();

  IdleTimeoutTest() {
    extent.idleSeconds = 0.0;
  }

  @Test
  void recordsBehindSlowFetchesAreRead() throws IOException {
    var consumer = new MockConsumer<byte[], byte[]>("earliest");
    consumer.assign(Set.of(PARTITION));
    consumer.seek(PARTITION, 0);
    consumer.updateEndOffsets(Map.of(PARTITION, 601L));
    for (int i = 0; i < 3; i++) {
      consumer.scheduleNopPollTask();
    }
    consumer.schedulePollTask(() -> consumer.addRecord(record(600)));

    try (var warnings = ClientWarnings.listen("")) {
      new ConsumeRun(console, consumer, warnings, extent, new Subscription(List.of("jobs"), null))
          .print(record -> printed.add(record.offset()), new Selection(), out);
    }

    assertThat(printed).containsExactly(600L);
  }

  @Test
  void jobsBehindGapsAreRead() throws IOException {
    var consumer = new GapConsumer(List.of(0L, 300L, 598L, 599L, 600L));
    var handler = new JobHandler.Print(console, out, record -> printed.add(record.offset()));

    try (var jobs = new JobRunner(console, consumer, handler, Deadline.current())) {
      new ShareConsumeRun(consumer, extent, out, new JobTally(Long.MAX_VALUE), Deadline.current())
          .consume(jobs, 1);
    }

    assertThat(printed).containsExactly(0L, 300L, 598L, 599L, 600L);
  }

  private static ConsumerRecord<byte[], byte[]> record(long offset) {
    return new ConsumerRecord<>("jobs", 0, offset, new byte[0], new byte[0]);
  }

  /// Acquires one offset in each poll, as from Kafka, and acknowledges gaps by itself.
  private static final class GapConsumer extends MockShareConsumer<byte[], byte[]> {
    private static final MetricName SENT =
        new MetricName("acknowledgements-send-total", "", "", Map.of());

    private final List<Long> offsets;
    private long next;

    GapConsumer(List<Long> offsets) {
      this.offsets = offsets;
    }

    @Override
    public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
      long offset = next;
      next = Math.min(next, offsets.getLast()) + 1;
      return offsets.contains(offset)
          ? new ConsumerRecords<>(Map.of(PARTITION, List.of(record(offset))), Map.of())
          : ConsumerRecords.empty();
    }

    @Override
    public synchronized Map<MetricName, ? extends Metric> metrics() {
      record Count(MetricName metricName, Object metricValue) implements Metric {}
      return Map.of(SENT, new Count(SENT, next));
    }
  }
}
