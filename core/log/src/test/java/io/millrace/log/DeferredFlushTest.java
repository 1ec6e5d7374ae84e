package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.LogFiles;
import io.millrace.log.journal.Claim;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A flush writes without the guard, so the log may change between any two of its steps.
class DeferredFlushTest {

  private static final int ENTRY_BYTES = 8;

  @TempDir Path temp = Path.of("");
  private LogFixture on = new LogFixture(temp);

  @BeforeEach
  void open() {
    on.close();
    on = new LogFixture(temp).with("index.interval.bytes", 1);
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void append(int batches, int valueBytes) {
    for (int i = 0; i < batches; i++) {
      int offset = (int) on.log().logEndOffset();
      on.appended(
          batch().by(7, 0, offset).at(StagedWorld.START_MS + offset).values(valueBytes).of(1));
    }
  }

  private List<Long> files(String suffix) throws IOException {
    return on.world.disk().list(on.dir).stream()
        .filter(name -> LogFiles.is(name, suffix))
        .map(LogFiles::offsetOf)
        .toList();
  }

  private long indexEntries() throws IOException {
    return Files.size(LogFiles.file(on.dir, 0, LogFiles.OFFSET_INDEX)) / ENTRY_BYTES;
  }

  private void finish(FlushTicket flush) throws IOException {
    flush.run();
    on.log().flusher().completeFlush(flush);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTruncationLeavesNoEntryOrSnapshotOfTheFlush(boolean written) throws IOException {
    append(10, 500_000);
    FlushTicket flush = on.log().flusher().prepareFlush(true);
    if (written) {
      flush.write();
      assertThat(files(LogFiles.SNAPSHOT)).containsExactly(10L);
    }

    on.log().truncateTo(4);
    finish(flush);
    on.flush(true);

    assertThat(indexEntries()).isEqualTo(3);
    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(4L);
    append(1, 10);
    assertThat(on.readAll(0)).hasSize(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void appendsDuringAFlushKeepEveryIndexEntryOnce(boolean written) throws IOException {
    append(100, 10);
    FlushTicket flush = on.log().flusher().prepareFlush(true);
    if (written) {
      flush.write();
    }

    append(200, 10);
    finish(flush);

    assertThat(on.log().checkpointOffset()).isEqualTo(100);
    on.restart();
    assertThat(indexEntries()).isEqualTo(299);
    for (int offset = 0; offset < 300; offset += 7) {
      assertThat(on.readAll(offset, offset + 1)).hasSize(1);
    }
    assertThat(on.reports.rebuilt).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCloseDeletesTheClaimsOfEveryUnfinishedFlush(boolean overtaken) throws IOException {
    append(3, 10);
    AtomicLong ids = new AtomicLong();
    VolumeFlush first = on.log().flusher().prepareVolumeFlush(false, ids::incrementAndGet);
    VolumeFlush second = on.log().flusher().prepareVolumeFlush(false, ids::incrementAndGet);
    first.publish();
    second.publish();
    if (overtaken) {
      finish(on.log().flusher().prepareFlush(false, ids::incrementAndGet));
    }
    assertThat(on.world.disk().list(on.dir)).anyMatch(Claim::isFile);

    on.log().close();

    assertThat(on.world.disk().list(on.dir)).noneMatch(Claim::isFile);
  }

  @Test
  void aFlushDoesNotCreateTheFilesOfADeletedSegmentAgain() throws IOException {
    append(10, 500_000);
    FlushTicket flush = on.log().flusher().prepareFlush(true);

    on.with("retention.ms", 1).log().retention(StagedWorld.START_MS + 1_000, 10).apply();
    finish(flush);

    assertThat(files(LogFiles.LOG)).containsExactly(10L);
    assertThat(files(LogFiles.OFFSET_INDEX)).containsExactly(10L);
    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(10L);
  }

  @Test
  void aSnapshotHasTheProducersOfItsOffsetAndReplacesTheOneBefore() throws IOException {
    append(10, 500_000);
    on.flush(true);
    append(10, 500_000);
    FlushTicket flush = on.log().flusher().prepareFlush(true);

    append(3, 10);
    finish(flush);

    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(20L);
    on.log().truncateTo(20);
    assertThat(on.append(batch().by(7, 0, 20).of(1))).isInstanceOf(AppendOutcome.Appended.class);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN, 3, 0", "KILLED, 3, 0", "UNKNOWN, 4, 1", "CLEAN, 4, 2"})
  void whatACrashLeavesOfUnflushedFilesIsNotReportedAsDamage(
      LastStop lastStop, long recoveryPoint, int reports) throws IOException {
    append(3, 10);
    on.log().roll();
    append(1, 10);
    on.flush(true);
    on.log().abandon();
    Files.write(LogFiles.file(on.dir, 3, LogFiles.SNAPSHOT), new byte[0]);
    Files.createFile(LogFiles.file(on.dir, 4, LogFiles.TIME_INDEX));

    on.open(new LogOpenState(0, recoveryPoint, lastStop, Uuid.ZERO_UUID));

    assertThat(on.reports.rebuilt).hasSize(reports);
    assertThat(files(LogFiles.TIME_INDEX)).containsExactly(0L, 3L);
    assertThat(on.append(batch().by(7, 0, 2).of(1))).isInstanceOf(AppendOutcome.Duplicate.class);
  }

  @Test
  void theSnapshotOfARollIsWrittenByTheNextFlushEvenAfterAKill() throws IOException {
    append(3, 10);
    on.log().roll();
    append(2, 10);
    assertThat(files(LogFiles.SNAPSHOT)).isEmpty();
    assertThat(on.log().flusher().fullFlushDue()).isTrue();

    on.log().abandon();
    on.open(new LogOpenState(0, 0, LastStop.KILLED, Uuid.ZERO_UUID));
    on.flush(true);

    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(3L);
    on.log().truncateTo(3);
    assertThat(on.append(batch().by(7, 0, 3).of(1))).isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void retentionLeavesTheSnapshotOfALaterRollToTheFlush() throws IOException {
    append(3, 10);
    on.log().roll();
    on.flush(true);
    append(2, 10);
    on.log().roll();

    on.with("retention.ms", 1).log().retention(StagedWorld.START_MS + 1_000, 3).apply();

    assertThat(files(LogFiles.LOG)).containsExactly(3L, 5L);
    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(3L);
    on.flush(true);
    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(3L, 5L);
  }

  /// An upload would start from the older snapshot, which the flush deletes meanwhile.
  @Test
  void aSegmentIsNotReadyForUploadBeforeItsSnapshotIsWritten() throws IOException {
    append(10, 500_000);
    on.flush(true);
    append(1, 10);
    on.flush(true);

    on.log().roll();
    assertThat(on.log().tierable().settledBelow()).isLessThan(11);

    on.flush(true);
    assertThat(on.log().tierable().settledBelow()).isEqualTo(11);
    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(11L);
  }

  @Test
  void aSpareThatIsWrittenDuringASyncOfTheVolumeNeedsAnotherFlush() throws IOException {
    on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, new Uuid(3, 4)));
    append(3, 10);
    VolumeFlush flush = on.log().flusher().prepareVolumeFlush(true, null);
    flush.write();
    flush.publish();

    on.with("retention.ms", 1).log().retention(StagedWorld.START_MS + 1_000, 3).apply();
    flush.complete();

    assertThat(files(LogFiles.SPARE_SNAPSHOT)).containsExactly(3L);
    assertThat(on.log().flusher().fullFlushDue()).isTrue();
  }

  @Test
  void manyProducersLengthenTheIntervalOfSnapshots() throws IOException {
    for (int id = 0; id < 3_000; id++) {
      on.appended(batch().by(id, 0, 0).of(1));
    }
    for (int megabytes = 1; megabytes <= 8; megabytes++) {
      on.appended(batch().values(1_000_000).of(1));
      if (megabytes == 6) {
        on.flush(true);
        assertThat(files(LogFiles.SNAPSHOT)).isEmpty();
      }
    }
    on.flush(true);

    assertThat(files(LogFiles.SNAPSHOT)).containsExactly(3_008L);
  }
}
