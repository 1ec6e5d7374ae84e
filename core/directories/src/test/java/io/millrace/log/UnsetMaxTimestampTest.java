package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compressed batches whose producer has left the max timestamp at -1. Earlier releases stored the
/// first record's timestamp there.
class UnsetMaxTimestampTest {

  private static final long NOW = StagedWorld.START_MS;
  private static final long DAY = 86_400_000;
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path temp;

  private static ByteBuffer withMax(long maxMs, Batches batch, int records) {
    ByteBuffer bytes = batch.compressed(Compression.gzip().build()).of(records);
    BatchHeader.setMaxTimestamp(bytes, 0, bytes.limit(), false, maxMs, new CRC32C());
    return bytes;
  }

  private static ByteBuffer stored(long offset, long firstMs, long stepMs) {
    return withMax(firstMs, batch().placed(offset, 0).at(firstMs).stepping(stepMs), 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyRecordIsFoundByItsTime(boolean storedEarlier) throws IOException {
    try (LogFixture on = new LogFixture(temp).with("segment.bytes", 1_000)) {
      for (int offset = 0; offset < 200; offset += 10) {
        long firstMs = NOW + 100L * offset;
        assertThat(
                storedEarlier
                    ? on.follow(stored(offset, firstMs, 100))
                    : on.append(withMax(-1, batch().at(firstMs).stepping(100), 10)))
            .isInstanceOf(AppendOutcome.Appended.class);
      }

      for (int offset = 0; offset < 200; offset++) {
        assertThat(on.log().searchTimestamp(NOW + 100L * offset - 50).offset()).isEqualTo(offset);
      }
      assertThat(on.log().searchTimestamp(NOW + 20_000).offset()).isEqualTo(-1);
      assertThat(on.log().maxTimestamp().offset()).isEqualTo(199);
    }
  }

  @Test
  void storedBatchesOfSeveralProducersMayOverlapInTime() throws IOException {
    try (LogFixture on = new LogFixture(temp)) {
      on.follow(stored(0, NOW, 1_000));
      on.follow(batch().placed(10, 0).at(NOW + 100).of(10));
      on.follow(stored(20, NOW + 200, 1));
      on.follow(stored(30, NOW + 300, 1_000));

      assertThat(on.log().searchTimestamp(NOW + 5_000).offset()).isEqualTo(5);
    }
  }

  @Test
  void retentionKeepsAStoredBatchUntilItsNewestRecordExpires() {
    HostedWorld node = new HostedWorld();
    node.config = LogConfig.DEFAULTS.with("retention.ms", 600_000);
    node.start();
    node.create(ORDERS, HostedWorld.DATA);
    node.run(() -> {
      follow(node, stored(0, NOW - 30 * DAY, 1));
      // Its last record is five minutes old.
      follow(node, stored(10, NOW - 300_000 - 9 * DAY, DAY));
      // Timestamps in the future count as the time of the append.
      follow(node, stored(20, NOW - DAY, 1_000 * DAY));
    });

    node.runFor(60);
    assertThat(node.log(ORDERS).logStartOffset()).isEqualTo(10);
    node.runFor(350);
    assertThat(node.log(ORDERS).logStartOffset()).isEqualTo(20);
    node.runFor(300);
    assertThat(node.log(ORDERS).logStartOffset()).isEqualTo(30);
  }

  private static void follow(HostedWorld node, ByteBuffer batch) throws IOException {
    node.log(ORDERS).appendAsFollower(batch, 0, batch.limit(), 0);
    node.log(ORDERS).roll();
  }
}
