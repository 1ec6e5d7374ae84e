package io.millrace.tiering.lead;

import static io.millrace.tiering.lead.FolderTier.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.tier.RemoteRead;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is copied reads as it was written.
class RemoteReadTest {

  @TempDir Path temp;
  private FolderTier tier;

  @BeforeEach
  void open() throws IOException {
    tier = new FolderTier(temp);
  }

  @AfterEach
  void close() {
    tier.close();
  }

  /// 1,400 records in batches of two: four pieces, more than the cache holds.
  private void copyLargeSegment(LongUnaryOperator timeOfOffset) throws IOException {
    String value = "v".repeat(10_000);
    for (int i = 0; i < 700; i++) {
      long offset = tier.log.logEndOffset();
      tier.write(
          record(timeOfOffset.applyAsLong(offset), "" + offset, value),
          record(timeOfOffset.applyAsLong(offset + 1), "" + (offset + 1), value));
    }
    tier.copy();
  }

  @Test
  void aSegmentIsAsNewAsItsRecordsIfAHeaderUnderstatesThem() throws IOException {
    MemoryRecords batch =
        MemoryRecords.withRecords(
            0, Compression.gzip().build(), 0, record(100, "a", "1"), record(900, "b", "2"));
    batch.batches().forEach(it -> it.setMaxTimestamp(TimestampType.CREATE_TIME, 100));
    tier.append(batch);
    tier.write(record(200, "c", "3"));
    tier.copy();

    assertThat(tier.segments).extracting(RemoteSegment::timestampMs).containsExactly(900L);
  }

  private long downloadedBytes() {
    return tier.host.traffic().of(TierTraffic.Call.FETCH).values().stream()
        .mapToLong(TierTraffic.Totals::bytes)
        .sum();
  }

  @Test
  void aBacklogLargerThanTheCacheIsReadInOrderUpToTheReadersBound() throws Exception {
    copyLargeSegment(offset -> offset);
    copyLargeSegment(offset -> offset);

    assertThat(tier.readAll(100, 2_700))
        .extracting(one -> Long.parseLong(Utils.utf8(one.key())))
        .isEqualTo(LongStream.range(100, 2_700).boxed().toList());
    assertThat(tier.ask(reader -> reader.read(2_698, 2_700, 100, false, 0)))
        .isEqualTo(RemoteRead.None.FULL);
  }

  @Test
  void aSearchByTimeLeavesOutThePiecesOfOlderRecords() throws Exception {
    copyLargeSegment(offset -> offset == 1_301 ? 9_000 : 1_000);

    RemoteRead found = tier.ask(reader -> reader.batchAtOrAfter(1_001, 0, 1_400));

    assertThat(FolderTier.load(found).firstBatch().lastOffset()).isEqualTo(1_301);
    assertThat(downloadedBytes()).isLessThan(tier.chain().bytes() / 2);
    assertThat(tier.ask(reader -> reader.batchAtOrAfter(9_001, 0, 1_400)))
        .isEqualTo(RemoteRead.None.EXHAUSTED);
  }

  @Test
  void eachTimeIsFoundInItsBatch() throws Exception {
    copyLargeSegment(offset -> 10 * offset);

    for (long offset = 1; offset < 1_400; offset += 2) {
      long targetMs = 10 * offset - 5;
      assertThat(
              FolderTier.load(tier.ask(reader -> reader.batchAtOrAfter(targetMs, 0, 1_400)))
                  .firstBatch()
                  .lastOffset())
          .isEqualTo(offset);
    }
  }

  @Test
  void anAbortTwoSegmentsLaterIsToldWithTheRecords() throws Exception {
    tier.writeInTransaction(7, record(0, "long", ""));
    tier.copy();
    tier.writeInTransaction(8, record(0, "short", ""));
    tier.abort(8);
    tier.copy();
    tier.abort(7);
    tier.copy();

    RemoteRead.Batches first = (RemoteRead.Batches) tier.read(0, 4);
    first.slice().release();

    assertThat(first.aborted()).extracting(AbortedTransaction::producerId).containsExactly(7L);
  }

  @Test
  void whatTheStoreOrTheCatalogLacksIsNotSkipped() throws Exception {
    for (int i = 0; i < 3; i++) {
      tier.write(record(0, "k", ""));
      tier.copy();
    }
    StoreBench.<SegmentStore.Done>await(
        then -> tier.host.store().delete(tier.segments.getFirst().metadata(), then));
    tier.segments.remove(1);

    assertThat(tier.read(0, 3)).isEqualTo(RemoteRead.None.UNAVAILABLE);
    assertThat(tier.read(1, 3)).isEqualTo(RemoteRead.None.UNAVAILABLE);
    assertThat(tier.readAll(2, 3)).hasSize(1);
  }

  /// In the offset, the length, the leader epoch and the record.
  @ParameterizedTest
  @ValueSource(ints = {7, 11, 15, 66})
  void aRottenSegmentIsNotCopied(int position) throws Exception {
    tier.write(record(0, "k", "v"));
    Path file = LogFiles.file(tier.log.dir(), 0, LogFiles.LOG);
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(tier::copy).isInstanceOf(DamagedBatchException.class);
  }
}
