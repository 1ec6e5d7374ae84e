package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs that become shorter, at either end.
class TruncationAndRetentionTest {

  @TempDir Path temp;
  private LogFixture on;

  @BeforeEach
  void open() {
    on = new LogFixture(temp);
    on.with("segment.bytes", 2_000).with("index.interval.bytes", 200);
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void fill(int batches) {
    for (int i = 0; i < batches; i++) {
      on.leaderEpoch = (int) (on.log().logEndOffset() / 30);
      on.append(batch().values(100).at(on.world.nowMs() + i).of(3));
    }
  }

  @Test
  void cutsAtEveryOffset() throws IOException {
    fill(40);
    for (long offset = 119; offset > 0; offset--) {
      long end = on.log().truncateTo(offset);
      assertThat(end).isEqualTo(offset / 3 * 3);
      assertThat(on.log().latestEpoch()).isEqualTo(end == 0 ? -1 : (int) ((end - 1) / 30));
      if (offset % 10 == 0) {
        on.crash();
      }
      assertThat(on.readAll(0)).hasSize((int) end);
    }
    fill(3);
    assertThat(on.readAll(0)).extracting(Record::offset).hasSize(9).endsWith(8L);
  }

  @Test
  void lowersTheStoredRecoveryPointBeforeItCuts() throws IOException {
    fill(40);
    on.flush(true);
    on.log().truncateTo(60);
    assertThat(on.reports.lowered).isPositive();
    assertThat(on.log().recoveryPoint()).isEqualTo(60);
  }

  @Test
  void aRepeatedTruncationLowersTheRecoveryPointThatTheFirstCouldNotStore() throws IOException {
    fill(40);
    on.flush(true);
    on.reports.failsToLower = true;
    assertThatThrownBy(() -> on.log().truncateTo(60)).isInstanceOf(IOException.class);
    on.reports.failsToLower = false;

    on.log().truncateTo(60);

    assertThat(on.reports.lowered).isOne();
  }

  /// A sync before the next append would take everything along that is kept.
  @Test
  void goesOnInANewSegmentWhereWhatItKeepsIsNotFlushed() throws IOException {
    on.with("segment.bytes", 100_000);
    fill(40);
    on.log().truncateTo(90);
    assertThat(on.log().activeSegmentBaseOffset()).isEqualTo(90);

    on.flush(true);
    on.log().truncateTo(60);
    assertThat(on.log().segmentCount()).as("all that is kept is flushed").isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, Long.MAX_VALUE})
  void whatWasCutAndComesBackWithThePowerCountsNoMore(long flushMessages) throws IOException {
    on.with("segment.bytes", 100_000).with("flush.messages", flushMessages);
    fill(40);
    Path file = on.dir.resolve("00000000000000000000.log");
    byte[] uncut = Files.readAllBytes(file);
    on.log().truncateTo(60);
    byte[] cut = Files.readAllBytes(file);
    fill(3);
    List<Record> stored = on.readAll(0);

    Files.write(file, uncut);
    on.crash();

    assertThat(on.readAll(0)).isEqualTo(stored).hasSize(69);
    assertThat(on.reports.damaged).isEmpty();
    assertThat(file).hasBinaryContent(cut);
  }

  @Test
  void aFlushThatBeganBeforeACutPromisesNothing() throws IOException {
    fill(40);
    FlushTicket ticket = on.log().flusher().prepareFlush(true);
    on.log().truncateTo(60);
    fill(5);
    ticket.run();
    on.log().flusher().completeFlush(ticket);
    assertThat(on.log().recoveryPoint()).isLessThanOrEqualTo(60);
  }

  @Test
  void startsAgainElsewhere() throws IOException {
    fill(10);
    on.log().truncateFullyAndStartAt(1_000);
    assertThat(on.log().logStartOffset()).isEqualTo(1_000);
    assertThat(on.appended(batch().of(2)).firstOffset()).isEqualTo(1_000);
    on.crash();
    assertThat(on.readAll(1_000)).hasSize(2);
  }

  @Test
  void letsOldSegmentsGo() throws IOException {
    fill(40);
    on.with("retention.ms", 1_000);
    long now = on.world.nowMs();
    RetentionResult kept = on.log().retention(now + 900, 120).apply();
    assertThat(kept.deletedSegments()).isZero();

    RetentionResult part = on.log().retention(now + 1_015, 120).apply();
    assertThat(part.deletedSegments()).isBetween(1, 10);
    assertThat(part.logStartOffset()).isEqualTo(on.log().logStartOffset());
    assertThat(part.files()).allMatch(f -> f.toString().endsWith(".deleted") && Files.exists(f));
    assertThat(((LogRead.Refused) on.log().read(0, 1, 120, true)).error())
        .isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    long start = on.log().logStartOffset();
    assertThat(on.readAll(start)).hasSize((int) (120 - start));

    on.log().retention(now + 10_000, 120).apply();
    assertThat(on.log().logStartOffset()).isEqualTo(120);
    assertThat(on.log().segmentCount()).isEqualTo(1);
    assertThat(on.appended(batch().of(1)).firstOffset()).isEqualTo(120);
    on.crash();
    assertThat(on.log().logStartOffset()).isEqualTo(120);
    assertThat(on.log().logEndOffset()).isEqualTo(121);
  }

  @Test
  void keepsWhatIsNotReplicatedYet() throws IOException {
    fill(40);
    on.with("retention.ms", 1_000);
    on.log().retention(on.world.nowMs() + 100_000, 50).apply();
    assertThat(on.log().logStartOffset()).isLessThanOrEqualTo(50).isGreaterThan(20);
  }

  @Test
  void keepsToItsSize() throws IOException {
    fill(40);
    on.with("retention.bytes", 5_000).with("retention.ms", -1);
    on.log().retention(on.world.nowMs(), 120).apply();
    assertThat(on.log().size()).isBetween(5_000L, 7_000L);
  }

  @Test
  void compactedTopicsLoseOnlyWhatWasDeleted() throws IOException {
    fill(40);
    on.with("retention.bytes", 10).with("cleanup.policy", "compact");
    assertThat(on.log().retention(on.world.nowMs(), 120).apply().deletedSegments()).isZero();
    on.log().incrementLogStartOffset(60);
    assertThat(on.log().retention(on.world.nowMs(), 120).apply().deletedSegments()).isPositive();
    assertThat(on.readAll(60)).hasSize(60);
  }

  @Test
  void readersKeepWhatTheyHoldOpen() throws IOException {
    fill(40);
    LogRead.Data held = (LogRead.Data) on.log().read(0, 500, 120, true);
    on.log().incrementLogStartOffset(100);
    for (Path file : on.log().retention(on.world.nowMs(), 120).apply().files()) {
      Files.delete(file);
    }
    assertThat(LogFixture.records(held).records().iterator().next().offset()).isZero();
  }

  @Test
  void rollsByAgeOfTheRecords() {
    on.with("segment.bytes", 1 << 20).with("segment.ms", 1_000);
    on.append(batch().at(on.world.nowMs()).of(1));
    on.append(batch().at(on.world.nowMs() + 1_000).of(1));
    assertThat(on.log().segmentCount()).isEqualTo(1);
    on.append(batch().at(on.world.nowMs() + 1_001).of(1));
    assertThat(on.log().segmentCount()).isEqualTo(2);
  }

  @Test
  void findsRecordsByTimestamp() throws IOException {
    long now = on.world.nowMs();
    for (int i = 0; i < 100; i++) {
      on.append(batch().values(50).at(now + i * 10).stepping(3).of(3));
    }
    for (int restarted = 0; restarted < 2; restarted++) {
      for (int i = 0; i < 100; i++) {
        assertThat(on.log().searchTimestamp(now + i * 10).offset()).isEqualTo(i * 3);
        assertThat(on.log().searchTimestamp(now + i * 10 + 4))
            .isEqualTo(new OffsetTimestamp(i * 3 + 2, now + i * 10 + 6, 3));
      }
      assertThat(on.log().searchTimestamp(0).offset()).isZero();
      assertThat(on.log().searchTimestamp(now + 5_000)).isEqualTo(OffsetTimestamp.NONE);
      assertThat(on.log().maxTimestamp()).isEqualTo(new OffsetTimestamp(299, now + 996, 3));
      on.restart();
    }
  }
}
