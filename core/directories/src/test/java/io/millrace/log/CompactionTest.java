package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// Whatever moment a node ends at while it compacts: see [CompactedLogLife].
class CompactionTest {

  private static final int LIVES = 5;

  @Test
  void keepsTheLastOfEachKeyOnFixedSeeds() {
    int compacted =
        LongStream.range(0, 30).mapToInt(seed -> new CompactedLogLife(seed).run(LIVES)).sum();
    assertThat(compacted).isGreaterThan(30);
  }

  @Test
  void keepsTheLastOfEachKeyOnAFreshSeed() {
    long seed = Long.getLong("millrace.seed", System.nanoTime());
    System.out.println("CompactionTest: -Dmillrace.seed=" + seed);
    LongStream.range(seed, seed + Integer.getInteger("millrace.seeds", 5))
        .forEach(s -> new CompactedLogLife(s).run(LIVES));
  }

  @Test
  void aBatchWithMoreKeysThanTheMapHoldsIsMappedInSeveralPasses() {
    HostedWorld node = new HostedWorld(1);
    node.compactor = new CompactorSettings(true, 1_000, 0, 1e9);
    node.config =
        LogConfig.DEFAULTS
            .with("cleanup.policy", "compact")
            .with("segment.bytes", 30_000)
            .with("min.cleanable.dirty.ratio", 0);
    node.start();
    TopicPartition large = new TopicPartition("large", 0);
    TopicPartition small = new TopicPartition("small", 0);
    for (TopicPartition partition : List.of(large, small)) {
      node.create(partition, HostedWorld.DATA);
      int keys = partition.equals(large) ? 500 : 50;
      for (int i = 0; i < 20; i++) {
        append(node, partition, keys);
      }
    }
    long before = node.log(small).size();

    node.runFor(300);

    assertThat(node.log(small).size()).isLessThan(before / 2);
    assertThat(node.log(large).compactable().compactedBelow())
        .isEqualTo(node.log(large).activeSegmentBaseOffset());
    assertThat(node.log(large).size()).isLessThan(3 * 30_000);
  }

  @Test
  void aDirtyRatioOfOneIsNeverExceeded() {
    HostedWorld node = new HostedWorld(1);
    node.compactor = new CompactorSettings(true, 1_000, 1 << 20, 1e9);
    node.config =
        LogConfig.DEFAULTS
            .with("cleanup.policy", "compact")
            .with("segment.bytes", 3_000)
            .with("min.cleanable.dirty.ratio", 1);
    node.start();
    TopicPartition accounts = new TopicPartition("accounts", 0);
    node.create(accounts, HostedWorld.DATA);
    for (int i = 0; i < 20; i++) {
      append(node, accounts, 50);
    }

    node.runFor(300);

    assertThat(node.log(accounts).compactable().compactedBelow()).isZero();
  }

  /// Else what is deleted there would never be looked at, and come back when its tombstone goes.
  @Test
  void aTopicMadeAnewIsNotTakenForCompacted() {
    HostedWorld node = new HostedWorld(1);
    node.compactor = new CompactorSettings(true, 1_000, 1 << 20, 1e9);
    node.config = LogConfig.DEFAULTS.with("cleanup.policy", "compact").with("segment.bytes", 3_000);
    node.start();
    TopicPartition accounts = new TopicPartition("accounts", 0);
    node.create(accounts, HostedWorld.DATA);
    for (int i = 0; i < 20; i++) {
      append(node, accounts, 50);
    }
    node.runFor(300);
    assertThat(node.log(accounts).compactable().compactedBelow()).isPositive();

    node.run(() -> node.directories().delete(accounts, new DeletionReason.Reassigned()));
    node.create(accounts, HostedWorld.DATA);
    for (int i = 0; i < 20; i++) {
      append(node, accounts, 50);
    }
    node.kill();
    node.start();

    assertThat(node.log(accounts).compactable().compactedBelow()).isZero();
  }

  private static void append(HostedWorld node, TopicPartition partition, int keys) {
    SimpleRecord[] records =
        IntStream.range(0, keys)
            .mapToObj(key -> ("key " + key).getBytes(StandardCharsets.UTF_8))
            .map(key -> new SimpleRecord(StagedWorld.START_MS, key, new byte[30]))
            .toArray(SimpleRecord[]::new);
    ByteBuffer batch = Batches.direct(MemoryRecords.withRecords(Compression.NONE, records));
    node.run(() ->
        assertThat(
                node.log(partition)
                    .appendAsLeader(
                        batch,
                        0,
                        batch.limit(),
                        1,
                        AppendOrigin.CLIENT,
                        ApiKeys.PRODUCE.latestVersion()))
            .isInstanceOf(AppendOutcome.Appended.class));
  }
}
