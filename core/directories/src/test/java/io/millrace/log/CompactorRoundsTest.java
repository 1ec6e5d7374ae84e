package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.compact.CompactionStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The compactor's schedule with default settings.
class CompactorRoundsTest {
  private static final int BACKOFF_SECONDS = 15;

  private final HostedWorld node = new HostedWorld();
  private final List<TopicPartition> partitions =
      IntStream.range(0, 40).mapToObj(i -> new TopicPartition("accounts", i)).toList();

  @BeforeEach
  void writeThreeSegmentsEach() {
    node.config = node.config.with("cleanup.policy", "compact");
    node.start();
    for (TopicPartition partition : partitions) {
      node.create(partition, HostedWorld.DATA);
      for (int i = 0; i < 3; i++) {
        node.run(() -> appendSegment(node.log(partition)));
      }
    }
    node.stop();
    node.start();
  }

  private static void appendSegment(PartitionLog log) throws IOException {
    ByteBuffer batch =
        MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(log.nowMs(), new byte[1], new byte[100]))
            .buffer();
    log.appendAsLeader(
        batch, 0, batch.limit(), 1, AppendOrigin.CLIENT, ApiKeys.PRODUCE.latestVersion());
    log.roll();
  }

  private long backlogSeconds() {
    return node.directories().of(node.directory(HostedWorld.DATA)).backlogAges().compactionNanos()
        / 1_000_000_000L;
  }

  private CompactionStatus status() {
    return node.directories().compactor().status().get(node.directory(HostedWorld.DATA));
  }

  private boolean isCompacted(TopicPartition partition) {
    return node.log(partition).compactable().compactedBelow() > 0;
  }

  @Test
  void compactsAllDueLogsAfterOnePause() {
    assertThat(partitions).noneMatch(this::isCompacted);
    node.runFor(2 * BACKOFF_SECONDS - 2);
    assertThat(partitions).allMatch(this::isCompacted);
  }

  @Test
  void aLogThatCannotBeCompactedIsRetriedOncePerPause() {
    node.disk().faults().capacity(1);
    node.runFor(4 * BACKOFF_SECONDS + 5);
    assertThat(partitions).noneMatch(this::isCompacted);
    assertThat(node.directories().compactor().figures().logs()).isEqualTo(4L * partitions.size());

    assertThat(backlogSeconds()).isGreaterThanOrEqualTo(3L * BACKOFF_SECONDS);
    assertThat(status().uncleanableLogs()).isEqualTo(partitions.size());
    assertThat(status().uncleanableBytes()).isGreaterThan(100L * partitions.size());
    assertThat(status().maxDirtyRatio()).isOne();
    assertThat(status().sinceLastRunNanos()).isBetween(1L, BACKOFF_SECONDS * 1_000_000_000L);

    node.disk().faults().capacity(Long.MAX_VALUE);
    node.runFor(2 * BACKOFF_SECONDS);
    assertThat(backlogSeconds()).isZero();
    assertThat(status().uncleanableLogs()).isZero();
    assertThat(status().maxDirtyRatio()).isZero();
    assertThat(partitions).allMatch(this::isCompacted);
  }
}
