package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three segments of four offsets. Each aborted transaction ends in the segment after its first
/// one.
class SegmentInventoryTest {

  @TempDir Path temp;
  private LogFixture on;
  private List<AbortedTransaction> aborted = List.of();

  @BeforeEach
  void write() throws IOException {
    on = new LogFixture(temp);
    on.open(LogOpenState.unknown(new Uuid(1, 2)));
    for (int i = 0; i < 3; i++) {
      on.log().roll();
      on.append(Batches.marker(i, 0, false, 0), AppendOrigin.COORDINATOR);
      on.log().producers().beginVerification(i + 1, (short) 0, 0, false, this);
      on.log().producers().confirm(i + 1, this);
      on.appended(batch().at(StagedWorld.START_MS + i).transactional().by(i + 1, 0, 0).of(3));
    }
    aborted = on.restart().abortedTransactions(0, 12);
    assertThat(aborted).hasSize(2);
  }

  @AfterEach
  void close() {
    on.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 8})
  void aStartRebuildsATransactionIndex(long segment) throws IOException {
    delete(segment, LogFiles.TRANSACTION_INDEX, LogFiles.SNAPSHOT);

    assertThat(on.restart().abortedTransactions(0, 12)).isEqualTo(aborted);
    assertThat(on.log().inventory().isComplete()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 8})
  void aReadFindsAMissingTransactionIndex(long segment) throws IOException {
    on.restart();
    delete(segment, LogFiles.TRANSACTION_INDEX);

    assertThatThrownBy(() -> on.log().abortedTransactions(0, 12))
        .isInstanceOf(IncompleteSegmentException.class);
    reindex();
    assertThat(on.log().abortedTransactions(0, 12)).isEqualTo(aborted);
  }

  @Test
  void abortedRecordsStayHiddenWhileTheirMarkerIsMissing() throws IOException {
    byte[] lost = Files.readAllBytes(LogFiles.file(on.dir, 4, LogFiles.LOG));
    delete(4, LogFiles.LOG, LogFiles.TRANSACTION_INDEX, LogFiles.TIME_INDEX, LogFiles.SNAPSHOT);
    on.restart();
    PartitionLog log = on.restart();
    assertThatThrownBy(() -> log.abortedTransactions(0, 4))
        .isInstanceOf(IncompleteSegmentException.class);
    assertThat(log.inventory().beginReindex()).isNull();

    var repaired =
        (RepairOutcome.Whole)
            log.repairs()
                .repair(log.corruption().getFirst(), ByteBuffer.wrap(lost), 0, lost.length);
    repaired.file().release();
    reindex();

    assertThat(log.abortedTransactions(0, 12)).isEqualTo(aborted);
    assertThat(log.searchTimestamp(StagedWorld.START_MS + 1).offset()).isEqualTo(5);
  }

  @Test
  void aFileFromABackupClosesTheGap() throws IOException {
    Path file = LogFiles.file(on.dir, 0, LogFiles.LOG);
    byte[] backup = Files.readAllBytes(file);
    Files.delete(file);
    assertThat(on.restart().logStartOffset()).isZero();
    assertThatThrownBy(() -> on.log().searchTimestamp(StagedWorld.START_MS))
        .isInstanceOf(IncompleteSegmentException.class);

    Files.write(file, backup);

    assertThat(on.restart().inventory().isComplete()).isTrue();
    assertThat(on.readAll(0)).hasSize(12);
  }

  @Test
  void retentionAndTruncationAreNoLoss() throws IOException {
    on.log().incrementLogStartOffset(4);
    on.log().retention(StagedWorld.START_MS, 12).apply();
    on.log().truncateTo(5);
    on.log().abandon();

    on.open(new LogOpenState(0, 5, LastStop.KILLED, Uuid.ZERO_UUID));

    assertThat(on.log().inventory().isComplete()).isTrue();
    assertThat(on.reports.lacking).isEmpty();
  }

  @Test
  void retentionToleratesARemovedEmptySegment() throws IOException {
    on.with("retention.ms", 1).log().roll();
    delete(12, LogFiles.LOG);

    on.log().retention(StagedWorld.START_MS + 10, 12).apply();

    assertThat(on.log().logStartOffset()).isEqualTo(12);
  }

  @Test
  void aRemovedTimeIndexIsRebuilt() throws IOException {
    PartitionLog log = on.restart();
    delete(0, LogFiles.TIME_INDEX);
    delete(4, LogFiles.TIME_INDEX, LogFiles.OFFSET_INDEX);

    log.retention(StagedWorld.START_MS, 12).apply();

    assertThat(log.searchTimestamp(StagedWorld.START_MS + 1).offset()).isEqualTo(5);
    assertThat(on.reports.rebuilt).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  void withoutAManifestOnlyCompactionExplainsAGap(String policy) throws IOException {
    on.with("cleanup.policy", policy).log().close();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));
    delete(4, LogFiles.LOG);

    PartitionLog log = on.open(new LogOpenState(0, 12, LastStop.CLEAN, Uuid.ZERO_UUID));

    assertThat(log.inventory().isIncomplete(4)).isEqualTo(policy.equals("delete"));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 48, 100})
  void withoutAManifestASegmentThatEndsWithinABatchIsIncomplete(int size) throws IOException {
    on.log().close();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));
    Path file = LogFiles.file(on.dir, 4, LogFiles.LOG);
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, size));

    PartitionLog log = on.open(new LogOpenState(0, 12, LastStop.CLEAN, Uuid.ZERO_UUID));

    assertThat(log.inventory().isIncomplete(4)).isTrue();
    assertThat(log.corruption()).map(CorruptRange::nextOffset).containsExactly(8L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCorruptLengthIsNotMistakenForAShortenedFile(boolean lastBatch) throws IOException {
    on.log().close();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));
    Path file = LogFiles.file(on.dir, 4, LogFiles.LOG);
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    int position = lastBatch ? BatchHeader.sizeInBytes(bytes, 0) : 0;
    Files.write(file, bytes.putInt(position + Long.BYTES, 1 << 16).array());

    PartitionLog log = on.open(new LogOpenState(0, 12, LastStop.CLEAN, Uuid.ZERO_UUID));

    assertThat(log.inventory().isComplete()).isTrue();
    assertThat(log.abortedTransactions(0, 12)).isEqualTo(aborted);
  }

  @Test
  void aLastSegmentIsMissedAlthoughItWasNotFlushed() throws IOException {
    on.log().abandon();
    delete(8, LogFiles.LOG);
    Files.write(
        on.dir.resolve(SegmentManifest.NAME),
        SegmentManifest.encode(SegmentManifest.read(on.world.disk(), on.dir).subList(0, 2)));

    on.open(new LogOpenState(0, 8, LastStop.KILLED, Uuid.ZERO_UUID));

    assertThat(on.reports.lacking).containsExactly(8L);
  }

  @Test
  void theOffsetsOfALostLastSegmentStayFreeForItsBackup() throws IOException {
    Path file = LogFiles.file(on.dir, 8, LogFiles.LOG);
    byte[] backup = Files.readAllBytes(file);
    Files.delete(file);
    on.restart().inventory().reserveLostOffsets(0);

    assertThat(on.restart().read(8, 1024, 12, true)).isInstanceOf(LogRead.Refused.class);
    assertThat(on.appended(batch().of(1)).firstOffset()).isEqualTo(12);

    Files.write(file, backup);
    assertThat(on.restart().abortedTransactions(0, 12)).isEqualTo(aborted);
    assertThat(on.readAll(0)).hasSize(13);
  }

  @Test
  void anInferredStartStaysUnconfirmedUntilRecordsAreDeleted() throws IOException {
    on.log().close();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));
    delete(0, LogFiles.LOG);
    LogOpenState stored = new LogOpenState(0, 12, LastStop.CLEAN, Uuid.ZERO_UUID);
    on.open(stored).close();

    PartitionLog log = on.open(stored);
    log.retention(StagedWorld.START_MS, 12).apply();
    assertThat(log.logStartOffset()).isEqualTo(4);
    assertThat(log.head().confirmedStart()).isZero();

    log.incrementLogStartOffset(4);
    assertThat(log.head().confirmedStart()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"manifest", "renamed files", "leader epochs"})
  void retentionIsRecognizedWithoutACheckpoint(String evidence) throws IOException {
    on.log().incrementLogStartOffset(4);
    List<Path> renamed = on.log().retention(StagedWorld.START_MS, 12).apply().files();
    on.log().close();
    if (!evidence.equals("manifest")) {
      Files.delete(on.dir.resolve(SegmentManifest.NAME));
    }
    if (!evidence.equals("leader epochs")) {
      Files.delete(on.dir.resolve(LogFiles.LEADER_EPOCHS));
    }
    if (!evidence.equals("renamed files")) {
      for (Path file : renamed) {
        Files.delete(file);
      }
    }

    PartitionLog log = on.open(new LogOpenState(0, 12, LastStop.KILLED, Uuid.ZERO_UUID));

    assertThat(log.head().confirmedStart()).isEqualTo(4);
  }

  @Test
  void aLostHeadStaysIncompleteIfACrashLosesItsManifestEntry() throws IOException {
    on.log().close();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));
    delete(0, LogFiles.LOG);
    LogOpenState stored = new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID);
    on.open(stored).head().extendTo(0);
    on.log().abandon();
    Files.delete(on.dir.resolve(SegmentManifest.NAME));

    PartitionLog log = on.open(stored);

    assertThat(log.inventory().isIncomplete(0)).isTrue();
    assertThat(log.logEndOffset()).isEqualTo(12);
  }

  private void reindex() throws IOException {
    SegmentReindex reindex = Objects.requireNonNull(on.log().inventory().beginReindex());
    reindex.build();
    assertThat(reindex.finish()).isTrue();
  }

  private void delete(long segment, String... suffixes) throws IOException {
    for (String suffix : suffixes) {
      Files.delete(LogFiles.file(on.dir, segment, suffix));
    }
  }
}
