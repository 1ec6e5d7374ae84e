package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.directories.scrub.ScrubFigures;
import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.CorruptRange;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Bytes that a disk corrupts while the node runs: found, refused, and written again from a sound
/// copy.
class ScrubTest {

  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final int BATCH_RECORDS = 10;
  private static final int EQUAL_BATCHES = 20;
  private static final int BATCHES = 60;

  private final HostedWorld on = new HostedWorld();
  private final Set<CorruptRange> told = new LinkedHashSet<>();
  private byte[] sound = new byte[0];
  private int batchBytes;

  /// A segment of equal batches and some of others, all of them flushed.
  @BeforeEach
  void write() {
    on.config = LogConfig.DEFAULTS.with("segment.bytes", 16_384);
    on.scrub = new ScrubSettings(20_000, 1 << 20);
    on.start();
    on.create(T0, HostedWorld.DATA);
    for (int i = 0; i < BATCHES; i++) {
      on.append(T0, i < EQUAL_BATCHES ? BATCH_RECORDS : 1 + i % 17);
    }
    on.directories().scrubber().listen((_, range) -> told.add(range));
    on.runFor(61);
    sound = on.content(file(0));
    assertThat(sound.length).isLessThan(EQUAL_BATCHES * batchBytes(sound));
    batchBytes = batchBytes(sound);
    assertThat(log().segmentCount()).isGreaterThan(2);
  }

  private static int batchBytes(byte[] segment) {
    return ByteBuffer.wrap(segment).getInt(8) + 12;
  }

  private Path file(long baseOffset) {
    return LogFiles.file(log().dir(), baseOffset, LogFiles.LOG);
  }

  private PartitionLog log() {
    return on.log(T0);
  }

  private ScrubFigures figures() {
    return on.directories().scrubber().figures();
  }

  private void flip(int batch, int at) {
    on.run(() -> on.disk().flipBit(file(0), 8L * (batch * batchBytes + at) + 1));
  }

  private CorruptRange batch(int number) {
    return new CorruptRange(
        0,
        number * BATCH_RECORDS,
        (number + 1) * BATCH_RECORDS,
        number * batchBytes,
        (number + 1) * batchBytes,
        false);
  }

  private Errors errorAt(long offset) {
    LogRead read = log().read(offset, 1 << 16, log().logEndOffset(), true);
    return read instanceof LogRead.Refused refused ? refused.error() : Errors.NONE;
  }

  @Test
  void findsNothingWhereNothingIsCorrupt() {
    long before = figures().passes();

    on.runFor(40);

    assertThat(figures().passes()).isGreaterThan(before);
    assertThat(figures().batches()).isGreaterThanOrEqualTo(BATCHES);
    assertThat(told).isEmpty();
    assertThat(figures().indexes()).isZero();
  }

  @Test
  void findsAFlippedBitOfEveryFieldOfABatch() {
    // Base offset, length, leader epoch, magic, checksum, attributes, a record.
    for (int at : List.of(3, 7, 9, 13, 16, 18, 22, 200)) {
      told.clear();
      flip(4, at);

      on.runFor(40);

      assertThat(told).as("byte %s", at).containsExactly(batch(4));
      assertThat(errorAt(39)).isEqualTo(Errors.NONE);
      assertThat(errorAt(40)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
      assertThat(errorAt(49)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
      assertThat(errorAt(50)).isEqualTo(Errors.NONE);
      repair(batch(4), sound, 4 * batchBytes);
      assertThat(on.content(file(0))).isEqualTo(sound);
      on.verify(T0, log().logEndOffset());
    }
  }

  private RepairOutcome repair(CorruptRange range, byte[] from, int at) {
    RepairOutcome[] outcome = new RepairOutcome[1];
    on.run(() -> {
      outcome[0] = log().repairs().repair(range, ByteBuffer.wrap(from), at, range.length());
      if (outcome[0] instanceof RepairOutcome.Whole whole) {
        whole.file().sync();
        whole.file().release();
      }
    });
    return outcome[0];
  }

  @Test
  void answersWithWhatLiesBeforeAndBehind() {
    flip(4, 9);
    on.runFor(40);

    on.run(() -> {
      LogRead.Data head = (LogRead.Data) log().read(5, 1 << 16, log().logEndOffset(), true);
      assertThat(LogFixture.records(head).records())
          .last()
          .satisfies(record -> assertThat(record.offset()).isEqualTo(39));
      LogRead.Data tail = (LogRead.Data) log().read(52, 1 << 16, log().logEndOffset(), true);
      assertThat(LogFixture.records(tail).records())
          .first()
          .satisfies(record -> assertThat(record.offset()).isEqualTo(50));
    });
    assertThat(on.append(T0, 1)).isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void doesNotTakeALostLengthForTheSegmentsEnd() {
    // A walk from the index entry before it cannot pass it; nobody knows yet.
    flip(4, 9);

    assertThat(errorAt(50)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
  }

  /// A lookup walks from an index entry, which may lie among the deleted batches. The corrupt
  /// fields are the base offset, the length and the magic.
  @ParameterizedTest
  @CsvSource({"0, 9", "1, 3", "2, 16", "3, 9", "4, 9", "5, 9", "6, 9", "7, 9", "8, 9", "9, 3"})
  void readsFromTheLogStartAfterADeletedCorruptBatch(int number, int at) {
    flip(number, at);

    expectReadsAfterDeleting(number);
  }

  @Test
  void skipsNoRecordIfADeletedBatchSeemsToIncludeTheNext() {
    int changed = (batchBytes - 12) ^ (2 * batchBytes - 12);
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      long position = 8L * (11 - bit / 8) + bit % 8;
      if ((changed >> bit & 1) == 1) {
        on.run(() -> on.disk().flipBit(file(0), position));
      }
    }
    assertThat(batchBytes(on.content(file(0)))).isEqualTo(2 * batchBytes);

    expectReadsAfterDeleting(0);
  }

  private void expectReadsAfterDeleting(int lastBatch) {
    long start = batch(lastBatch).nextOffset();
    on.run(() -> log().incrementLogStartOffset(start));

    for (int attempt = 0; attempt < 3; attempt++) {
      errorAt(start);
      on.directories().scrubber().suspect(T0, start);
      on.runFor(1);
    }

    assertThat(errorAt(start)).isEqualTo(Errors.NONE);
    on.run(() -> {
      LogRead.Data read = (LogRead.Data) log().read(start, 1 << 16, log().logEndOffset(), true);
      assertThat(LogFixture.records(read).firstBatch().baseOffset()).isEqualTo(start);
    });
    assertThat(told).as("ranges to repair").isEmpty();
  }

  @Test
  void isNotCutWhereCorruptionHidesThePlace() {
    flip(4, 9);
    long end = log().logEndOffset();

    on.run(() ->
        assertThatThrownBy(() -> log().truncateTo(50)).isInstanceOf(DamagedBatchException.class));
    assertThat(log().logEndOffset()).isEqualTo(end);
    on.runFor(40);
    on.run(() -> log().truncateTo(50));

    assertThat(log().logEndOffset()).isEqualTo(50);
  }

  @Test
  void looksAtOnceAtWhatSomebodyCouldNotUse() {
    flip(4, 200);

    on.directories().scrubber().suspect(T0, 45);
    on.settle();

    assertThat(told).containsExactly(batch(4));
  }

  /// Some of them are where the index says that a look may begin.
  @Test
  void knowsWhereASuspectedBatchBeginsWhicheverItIs() {
    for (int i = 1; i < 12; i++) {
      told.clear();
      flip(i, 200);

      on.directories().scrubber().suspect(T0, i * BATCH_RECORDS + 9);
      on.settle();

      assertThat(told).containsExactly(batch(i));
      flip(i, 200);
    }
  }

  @Test
  void doesNotTakeOtherBatchesForARepair() {
    flip(4, 200);
    on.runFor(40);
    byte[] stillCorrupt = on.content(file(0));

    assertThat(repair(batch(4), sound, 3 * batchBytes)).isInstanceOf(RepairOutcome.Unfit.class);
    assertThat(repair(batch(4), stillCorrupt, 4 * batchBytes))
        .isInstanceOf(RepairOutcome.Unfit.class);
    byte[] laterEpoch = sound.clone();
    laterEpoch[4 * batchBytes + 15]++;
    assertThat(repair(batch(4), laterEpoch, 4 * batchBytes))
        .isInstanceOf(RepairOutcome.Unfit.class);
    assertThat(on.content(file(0))).isEqualTo(stillCorrupt);
    assertThat(repair(batch(5), sound, 5 * batchBytes)).isEqualTo(RepairOutcome.GONE);
  }

  @Test
  void takesARepairInPieces() {
    on.put(file(0), 4L * batchBytes, new byte[3 * batchBytes]);
    on.runFor(40);
    CorruptRange three = new CorruptRange(0, 40, 70, 4 * batchBytes, 7 * batchBytes, false);
    assertThat(told).containsExactly(three);

    on.run(() -> {
      byte[] piece = Arrays.copyOfRange(sound, 4 * batchBytes, 5 * batchBytes + 100);
      RepairOutcome outcome =
          log().repairs().repair(three, ByteBuffer.wrap(piece), 0, piece.length);
      assertThat(outcome).isEqualTo(new RepairOutcome.Smaller(three.from(50, 5 * batchBytes)));
    });
    assertThat(errorAt(45)).isEqualTo(Errors.NONE);
    assertThat(errorAt(55)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    repair(three.from(50, 5 * batchBytes), sound, 5 * batchBytes);

    on.verify(T0, log().logEndOffset());
  }

  @Test
  void makesAnIndexAnewWhoseEntriesAreOutOfOrder() {
    on.run(
        () -> on.disk().flipBit(LogFiles.file(log().dir(), 0, LogFiles.OFFSET_INDEX), 8 * 8 + 2));

    on.runFor(40);

    assertThat(figures().indexes()).isEqualTo(1);
    on.verify(T0, log().logEndOffset());
  }

  @Test
  void forgetsWhatWasCut() {
    flip(4, 200);
    on.runFor(40);

    on.run(() -> log().truncateTo(45));

    assertThat(log().logEndOffset()).isEqualTo(40);
    assertThat(log().corruption()).isEmpty();
  }
}
