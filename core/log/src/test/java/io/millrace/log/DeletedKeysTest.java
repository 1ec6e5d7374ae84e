package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.codec.HostileBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compaction handles whatever produce accepts, and a deleted key stays deleted.
class DeletedKeysTest {

  private static final long TOMBSTONE_MS = 5_000;
  private static final int LARGE = 17 << 20;
  private static final byte[] KEY = {1};
  private static final byte[] VALUE = {2};
  private static final Compression ZSTD = Compression.zstd().build();

  @TempDir Path temp;
  private LogFixture on;
  private final List<Long> fillers = new ArrayList<>();

  @BeforeEach
  void open() {
    on =
        new LogFixture(temp)
            .with("cleanup.policy", "compact")
            .with("max.message.bytes", 32 << 20)
            .with("delete.retention.ms", TOMBSTONE_MS);
  }

  @AfterEach
  void close() {
    on.close();
  }

  @ParameterizedTest
  @EnumSource
  void aLargeValueGoesWithItsTombstone(CompressionType codec) throws IOException {
    append(Compression.of(codec).build(), record(KEY, new byte[LARGE]), record(VALUE, VALUE));
    append(Compression.NONE, record(KEY, null));

    compactUntilTombstonesExpire();

    assertThat(offsetsFrom(0)).containsExactly(1L);
  }

  @Test
  void largeKeysAreComparedToTheirEnd() throws IOException {
    byte[] deleted = new byte[LARGE];
    byte[] other = new byte[LARGE];
    other[LARGE - 1] = 1;
    append(ZSTD, record(deleted, VALUE), record(other, VALUE));
    append(ZSTD, record(deleted, null));

    compactUntilTombstonesExpire();

    assertThat(offsetsFrom(0)).containsExactly(1L);
  }

  @Test
  void aBatchMayGrowWhenItIsRewritten() throws IOException {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    // The default level's window is too short to find the repetitions.
    SimpleRecord[] records = new SimpleRecord[7];
    for (int i = 0; i < records.length; i++) {
      records[i] = record(new byte[] {(byte) i}, ByteBuffer.allocate(2_300_000).put(noise).array());
    }
    append(Compression.zstd().level(9).build(), records);
    long before = on.log().size();
    append(Compression.NONE, record(KEY, null));

    compactUntilTombstonesExpire();

    assertThat(offsetsFrom(0)).containsExactly(0L, 2L, 3L, 4L, 5L, 6L);
    assertThat(on.log().size()).isGreaterThan(4 * before + (1 << 16));
  }

  @Test
  void anUnreadableBatchKeepsOnlyTheTombstonesAfterIt() throws IOException {
    append(Compression.NONE, record(VALUE, null));
    ByteBuffer unreadable = ByteBuffer.wrap(HostileBatch.CUT.with(CompressionType.GZIP));
    assertThat(on.follow(unreadable.putLong(0, 1).putInt(12, on.leaderEpoch)))
        .isInstanceOf(AppendOutcome.Appended.class);
    append(Compression.NONE, record(KEY, VALUE), record(KEY, null));

    compactUntilTombstonesExpire();

    LogRead first = on.log().read(0, 1, on.log().logEndOffset(), true);
    assertThat(LogFixture.records((LogRead.Data) first).firstBatch().baseOffset()).isEqualTo(1);
    assertThat(offsetsFrom(2)).containsExactly(3L);
  }

  /// Earlier releases counted a batch as compacted that they had skipped.
  @Test
  void aValueThatAnEarlierPassHasSkippedGoesWithItsTombstone() throws IOException {
    append(ZSTD, record(KEY, VALUE));
    append(Compression.NONE, record(KEY, null));
    on.log().compactable().compactedBelow(2);
    compact(0);
    compact(0);
    assertThat(offsetsFrom(0)).containsExactly(0L, 1L);

    compact(TOMBSTONE_MS);

    assertThat(offsetsFrom(0)).isEmpty();
  }

  @Test
  void moreExpiredTombstonesThanTheMapHoldsGoInSeveralPasses() throws IOException {
    SimpleRecord[] tombstones = new SimpleRecord[15_000];
    for (int i = 0; i < tombstones.length; i++) {
      tombstones[i] = record(ByteBuffer.allocate(4).putInt(i).array(), null);
    }
    append(Compression.NONE, tombstones);
    compact(0);
    compact(0);

    compact(TOMBSTONE_MS);
    assertThat(offsetsFrom(0)).isNotEmpty();
    compact(TOMBSTONE_MS);
    compact(TOMBSTONE_MS);

    assertThat(offsetsFrom(0)).isEmpty();
  }

  private static SimpleRecord record(byte[] key, byte @Nullable [] value) {
    return new SimpleRecord(StagedWorld.START_MS, key, value);
  }

  private void append(Compression codec, SimpleRecord... records) {
    on.appended(Batches.direct(MemoryRecords.withRecords(codec, records)));
  }

  private void compactUntilTombstonesExpire() throws IOException {
    compact(0);
    compact(TOMBSTONE_MS);
  }

  private void compact(long laterMs) throws IOException {
    on.log().roll();
    fillers.add(on.log().logEndOffset());
    append(Compression.NONE, record(new byte[] {-1}, VALUE));
    on.flush(true);
    on.compact(laterMs);
  }

  private List<Long> offsetsFrom(long offset) {
    return on.readAll(offset).stream()
        .map(Record::offset)
        .filter(it -> !fillers.contains(it))
        .toList();
  }
}
