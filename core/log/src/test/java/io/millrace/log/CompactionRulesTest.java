package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What compaction takes out, and what it leaves.
class CompactionRulesTest {

  private static final long TOMBSTONE_MS = 5_000;

  @TempDir Path temp;
  private LogFixture on;

  @BeforeEach
  void open() {
    on =
        new LogFixture(temp)
            .with("cleanup.policy", "compact")
            .with("delete.retention.ms", TOMBSTONE_MS);
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void set(String key, @Nullable String value) {
    set(key, value, StagedWorld.START_MS);
  }

  private void set(String key, @Nullable String value, long timestampMs) {
    byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    SimpleRecord record =
        new SimpleRecord(timestampMs, key.getBytes(StandardCharsets.UTF_8), bytes);
    on.appended(Batches.direct(MemoryRecords.withRecords(Compression.NONE, record)));
  }

  /// Ends the segment, so that all that was written can be compacted.
  private void endSegment() throws Exception {
    on.log().roll();
    set("last", "");
    on.flush(true);
  }

  private List<Long> offsets() {
    return on.readAll(0).stream().map(Record::offset).toList();
  }

  @Test
  void theLastRecordOfEachKeyStays() throws Exception {
    set("a", "1");
    set("b", "1");
    set("a", "2");
    endSegment();

    on.compact(0);

    assertThat(offsets()).containsExactly(1L, 2L, 3L);
    assertThat(on.log().firstSegmentOffset()).isZero();
  }

  /// The header of a batch that has gone stays where a segment ends.
  @Test
  void whatHasGoneIsNotFoundByItsTime() throws Exception {
    set("b", "1");
    set("a", "1", StagedWorld.START_MS + 1_000);
    on.log().roll();
    set("a", "2");
    endSegment();

    on.compact(0);

    assertThat(offsets()).containsExactly(0L, 2L, 3L);
    assertThat(on.log().maxTimestamp().timestampMs()).isEqualTo(StagedWorld.START_MS);
    assertThat(on.log().searchTimestamp(StagedWorld.START_MS + 1).offset()).isEqualTo(-1);
  }

  @Test
  void aRecompactionRemovesMemberRecordsThatAnEarlierReleaseKept() throws Exception {
    String staying = "\0\10a";
    String leaving = "\0\10b";
    set(staying, "1");
    set(leaving, "1");
    set(staying, "2");
    set(leaving, null);
    endSegment();
    on.log().compactable().compactedBelow(4);

    on.log().compactable().recompact();
    assertThat(on.log().compactable().compactedBelow()).isEqualTo(4);
    on.compact("__consumer_offsets", 0);

    assertThat(offsets()).containsExactly(2L, 3L, 4L);
    assertThat(on.log().compactable().firstDirtyOffset()).isEqualTo(4);
  }

  @Test
  void aTombstoneStaysForAWhile() throws Exception {
    set("a", "1");
    set("a", null);
    endSegment();

    on.compact(0);
    assertThat(offsets()).containsExactly(1L, 2L);

    endSegment();
    on.compact(TOMBSTONE_MS - 1);
    assertThat(offsets()).as("its time began with the first pass").contains(1L);

    endSegment();
    on.compact(TOMBSTONE_MS);
    assertThat(offsets()).doesNotContain(1L);
  }

  @Test
  void theLargestDeleteRetentionKeepsATombstone() throws Exception {
    on.with("delete.retention.ms", Long.MAX_VALUE);
    set("a", "1");
    set("a", null);
    endSegment();
    on.compact(0);

    endSegment();
    on.compact(10 * TOMBSTONE_MS);

    assertThat(offsets()).contains(1L).doesNotContain(0L);
  }

  @Test
  void anAbortedRecordDrivesNothingOut() throws Exception {
    on.append(batch().of(2));
    on.follow(batch().placed(2, on.leaderEpoch).by(900, 0, 0).transactional().of(2));
    on.append(Batches.marker(900, 0, false, 5), AppendOrigin.COORDINATOR);
    on.follow(batch().placed(5, on.leaderEpoch).by(900, 0, 2).transactional().of(1));
    on.append(Batches.marker(900, 0, true, 5), AppendOrigin.COORDINATOR);
    on.log().producers().onHighWatermark(on.log().logEndOffset());
    endSegment();

    on.compact(0);

    assertThat(offsets())
        .as("key-0 was written again and committed, key-1 was not; markers stay for a while")
        .containsExactly(1L, 4L, 5L, 6L, 7L);
  }

  /// The next pass begins behind the marker of the aborted transaction.
  @Test
  void whatAProducerCommitsBehindAnAbortedTransactionCounts() throws Exception {
    set("a", "1");
    on.follow(batch().placed(1, on.leaderEpoch).by(900, 0, 0).transactional().of(1));
    on.append(Batches.marker(900, 0, false, 5), AppendOrigin.COORDINATOR);
    on.log().producers().onHighWatermark(on.log().logEndOffset());
    endSegment();
    on.compact(0);
    SimpleRecord gone =
        new SimpleRecord(StagedWorld.START_MS, "a".getBytes(StandardCharsets.UTF_8), null);
    on.follow(
        Batches.direct(
            MemoryRecords.withTransactionalRecords(
                RecordBatch.MAGIC_VALUE_V2,
                on.log().logEndOffset(),
                Compression.NONE,
                900,
                (short) 0,
                1,
                on.leaderEpoch,
                gone)));
    on.append(Batches.marker(900, 0, true, 5), AppendOrigin.COORDINATOR);
    on.log().producers().onHighWatermark(on.log().logEndOffset());
    endSegment();

    on.compact(0);

    assertThat(offsets()).doesNotContain(0L);
  }

  @Test
  void whatIsNotDecidedWaits() throws Exception {
    on.append(batch().of(1));
    on.append(batch().of(1));
    on.log().roll();
    on.follow(batch().placed(2, on.leaderEpoch).by(900, 0, 0).transactional().of(1));
    endSegment();
    on.compact(0);
    assertThat(offsets()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aBatchThatNobodyCanReadStays() throws Exception {
    ByteBuffer garbage = batch().compressed(Compression.lz4().build()).values(400).of(1);
    garbage.put(70, (byte) ~garbage.get(70));
    BatchHeader.setMaxTimestamp(
        garbage, 0, garbage.limit(), false, StagedWorld.START_MS + 1, new CRC32C());
    BatchHeader.setLeaderEpoch(garbage, 0, on.leaderEpoch);
    on.follow(garbage);
    long after = on.log().logEndOffset();
    assertThat(after).isEqualTo(1);
    set("a", "1");
    set("a", "2");
    endSegment();

    on.compact(0);

    assertThat(on.log().read(0, 1 << 16, 1, true)).isInstanceOf(LogRead.Data.class);
  }
}
