package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;

/// Batches that are not as they were written: never a crash, never wrong records.
class DamageTest extends DamagedLog {

  /// What a cut leaves last tells where the log goes on: corruption there is repaired first.
  @Test
  void isNotCutBehindWhatHasRotted() throws IOException {
    PartitionLog log = reopen();
    int magic = 16;
    Files.write(file(".log"), flipped(Files.readAllBytes(file(".log")), 8 * batchSize() + magic));

    assertThatThrownBy(() -> log.truncateTo(18)).isInstanceOf(DamagedBatchException.class);
    assertThat(log.logEndOffset()).isEqualTo(20);
  }

  @Test
  void keepsADamagedBatchThatValidOnesFollow() throws IOException {
    int size = Files.readAllBytes(file(".log")).length / 10;
    put(file(".log"), 4 * size + 100, new byte[] {77});

    reopen();

    assertThat(on.reports.damaged).containsExactly(damage(8, 10, 4 * size, 5 * size));
    assertThat(on.log().integrity()).isEqualTo(Integrity.DAMAGED);
    assertThat(on.log().logEndOffset()).isEqualTo(20);
    assertThat(((LogRead.Refused) on.log().read(8, 1000, 20, true)).error())
        .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    assertThat(((LogRead.Refused) on.log().read(9, 1000, 20, true)).error())
        .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    assertThat(on.readAll(10)).isEqualTo(before.subList(10, 20));
    LogRead.Data head = (LogRead.Data) on.log().read(0, 1 << 20, 20, true);
    assertThat(LogFixture.records(head).records()).hasSize(8);
    assertThat(on.refused(batch().of(1)).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
  }

  @Test
  void aLostSectorMayEndInTheOffsetOfTheNextBatch() throws IOException {
    reopen();
    int sector = 512;
    int zerosOfOffset = Long.BYTES - 1;
    int size = appendOne(100);
    long endOfLost = Files.size(file(".log")) + 2L * size;
    appendOne(100 + Math.floorMod(-zerosOfOffset - endOfLost, sector));
    long lost = Files.size(file(".log"));
    appendOne(100);
    appendOne(100);
    on.log().abandon();
    assertThat((lost + size + zerosOfOffset) % sector).isZero();
    put(file(".log"), lost, new byte[size]);

    PartitionLog log = reopen();

    assertThat(on.reports.damaged).isEmpty();
    assertThat(log.logEndOffset()).isEqualTo(22);
  }

  /// @return the size of the batch
  private int appendOne(int valueBytes) throws IOException {
    long end = Files.size(file(".log"));
    on.append(batch().values(valueBytes).of(1));
    return (int) (Files.size(file(".log")) - end);
  }

  /// A power failure has brought the older snapshot back, and taken the newer one.
  @Test
  void aSnapshotBelowTheFirstSegmentRefusesNoProducer() throws IOException {
    PartitionLog log = reopen();
    log.roll();
    on.flush(true);
    Path older = LogFiles.file(on.dir, 20, LogFiles.SNAPSHOT);
    byte[] stale = Files.readAllBytes(older);
    on.append(batch().by(4, 0, 20).of(2));
    log.roll();
    log.incrementLogStartOffset(22);
    log.retention(StagedWorld.START_MS, 22).apply();
    log.abandon();
    Files.write(older, stale);
    Files.delete(LogFiles.file(on.dir, 22, LogFiles.SNAPSHOT));

    log = on.open(new LogOpenState(22, 22, LastStop.UNKNOWN, Uuid.ZERO_UUID));
    on.append(batch().by(4, 0, 22).of(2));

    assertThat(log.logEndOffset()).isEqualTo(24);
  }

  /// Nothing looks there but the walk that makes the producers known, by headers.
  @Test
  void aLengthThatLeadsAWalkAstrayIsFoundWhereItIs() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    // One batch and a bit more.
    byte[] astray = whole.clone();
    ByteBuffer.wrap(astray).putInt(3 * size + 8, 2 * size + 33 - 12);
    Files.write(file(".log"), astray);
    reopenSynced(20, LastStop.UNKNOWN);
    assertThat(on.reports.damaged).containsExactly(damage(6, 8, 3 * size, 4 * size));
    assertThat(on.readAll(8)).isEqualTo(before.subList(8, 20));
    assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(19);
  }

  @Test
  void whatIsRepairedIsKnownToItsProducerAgain() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    Files.write(file(".log"), flipped(whole, 9 * size + 9));
    reopenSynced(20, LastStop.KILLED);
    assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(17);

    CorruptRange corrupt = Objects.requireNonNull(on.log().firstDamage());
    ByteBuffer batch = ByteBuffer.allocateDirect(size).put(whole, 9 * size, size).flip();
    assertThat(on.log().repairs().fit(corrupt, batch, 0, size).fits()).isTrue();
    RepairOutcome outcome = on.log().repairs().repair(corrupt, batch, 0, size);
    ((RepairOutcome.Whole) outcome).file().release();

    on.log().repairs().onSynced(corrupt);
    assertThat(on.log().firstDamage()).isNull();
    assertThat(on.readAll(0)).isEqualTo(before);
    assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(19);
  }

  @Test
  void aKilledProcessLeavesDamageOnlyByCorruption() throws IOException {
    on.with("flush.messages", Long.MAX_VALUE);
    int size = Files.readAllBytes(file(".log")).length / 10;
    // Not the length, not the magic: zeros, as lost pages have.
    put(file(".log"), 4L * size, new byte[size]);
    on.open(new LogOpenState(0, 0, LastStop.KILLED, Uuid.ZERO_UUID));
    assertThat(on.reports.damaged).containsExactly(damage(8, 10, 4 * size, 5 * size));
  }

  /// Only headers are walked, and one says something that nobody expects of its producer.
  @Test
  void aCorruptHeaderIsNotBelievedOfAProducer() throws IOException {
    int size = Files.readAllBytes(file(".log")).length / 10;
    int[] producerFields = {44, 51, 53};
    byte[] whole = Files.readAllBytes(file(".log"));
    for (int field : producerFields) {
      Files.write(file(".log"), flipped(whole, 4 * size + field));
      on.open(new LogOpenState(0, 0, LastStop.KILLED, Uuid.ZERO_UUID));
      assertThat(on.reports.damaged)
          .as("byte %s", field)
          .containsExactly(damage(8, 10, 4 * size, 5 * size));
      assertThat(on.log().producers().activeProducers())
          .as("byte %s", field)
          .singleElement()
          .satisfies(producer -> {
            assertThat(producer.producerEpoch()).isZero();
            assertThat(producer.lastSequence()).isEqualTo(19);
          });
      on.log().abandon();
      on.reports.damaged.clear();
    }
  }

  @Test
  void damageAmongWhatWasDeletedHidesNoProducer() throws IOException {
    int size = Files.readAllBytes(file(".log")).length / 10;
    put(file(".log"), 4L * size, new byte[size]);
    on.open(new LogOpenState(12, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID));
    assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(19);
  }

  @Test
  void aLogThatKafkaLeftOpenIsCheckedWhole() throws IOException {
    on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID));
    on.restart();
    on.log().abandon();
    put(file(".log"), 150, new byte[] {77});
    padAsKafka(file(".index"));
    on.open(new LogOpenState(0, 0, LastStop.KILLED, Uuid.ZERO_UUID));
    assertThat(on.reports.damaged).containsExactly(damage(0, 2, 0, batchSize()));
  }

  @Test
  void findsTheDamageAgainAfterACleanStop() throws IOException {
    put(file(".log"), 100, new byte[] {77});
    reopen();
    on.restart();
    on.restart();
    assertThat(on.reports.damaged).hasSize(3);
    assertThat(on.log().read(0, 1000, 20, true)).isInstanceOf(LogRead.Refused.class);
  }

  @Test
  void truncationBelowTheDamageHealsIt() throws IOException {
    int size = Files.readAllBytes(file(".log")).length / 10;
    put(file(".log"), 4 * size + 100, new byte[] {77});
    reopen();
    on.log().truncateTo(8);
    assertThat(on.log().damage()).isEmpty();
    assertThat(on.appended(batch().by(4, 0, 8).of(1)).firstOffset()).isEqualTo(8);
  }

  @Test
  void findsWhatLiesFarBehindTheDamage() throws IOException {
    on.with("index.interval.bytes", 100_000);
    reopen();
    for (int i = 10; i < 400; i++) {
      on.append(batch().values(50).by(4, 0, i * 2).of(2));
    }
    on.log().abandon();
    int size = Files.readAllBytes(file(".log")).length;
    put(file(".log"), 150, new byte[] {77});
    reopen();
    assertThat(on.reports.damaged).containsExactly(damage(0, 2, 0, batchSize()));
    assertThat(on.readAll(100).getFirst().offset()).isEqualTo(100);
    assertThat(on.log().truncateTo(200)).isEqualTo(200);
    assertThat(Files.size(file(".log"))).isLessThan(size);
    assertThat(on.log().truncateTo(1)).isZero();
    assertThat(Files.size(file(".log"))).isZero();
  }

  @Test
  void everyFlippedByteOfTheLogIsFoundOrHarmless() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int batch = whole.length / 10;
    // Every byte of some headers; of the rest, one in seven.
    for (int at = 0; at < whole.length; at += at % batch < 70 && at / batch % 4 == 1 ? 1 : 7) {
      Files.write(file(".log"), flipped(whole, at));
      reopen();
      readsOnlyWhatWasWritten(at);
      on.log().abandon();
    }
  }

  /// What is answered is what was written; what is not is refused, or cut at the end.
  private void readsOnlyWhatWasWritten(int at) {
    long end = on.log().logEndOffset();
    for (long offset = 0; offset < end; ) {
      LogRead read = on.log().read(offset, 1, end, true);
      if (read instanceof LogRead.Refused refused) {
        assertThat(refused.error()).as("byte %s", at).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        offset++;
        continue;
      }
      assertThat(read).as("byte %s", at).isInstanceOf(LogRead.Data.class);
      for (Record record : LogFixture.records((LogRead.Data) read).records()) {
        // Offset and epoch of the very last batch have nothing behind them that tells.
        if (record.offset() >= offset && record.offset() < 18) {
          assertThat(record).as("byte %s", at).isEqualTo(before.get((int) record.offset()));
        }
        offset = Math.max(offset, record.offset() + 1);
      }
    }
  }

  /// Compressed batches are stored as they came, so what is in them is the client's affair.
  @Test
  void aCompressedBatchThatCannotBeReadIsDamageAndNoFault() throws IOException {
    PartitionLog log = reopen();
    ByteBuffer hostile =
        batch()
            .values(100)
            .at(StagedWorld.START_MS + 1_000)
            .compressed(Compression.gzip().build())
            .of(3);
    for (int at = 61 + 12; at < hostile.limit(); at++) {
      hostile.put(at, (byte) 0x7f);
    }
    ByteBuffer checked = hostile.duplicate().position(21);
    CRC32C crc = new CRC32C();
    crc.update(checked);
    hostile.putInt(17, (int) crc.getValue());
    assertThat(on.append(hostile)).isInstanceOf(AppendOutcome.Refused.class);
    // A leader of an earlier release has accepted it.
    hostile.clear().putLong(0, log.logEndOffset()).putInt(12, 5);
    assertThat(log.appendAsFollower(hostile, 0, hostile.limit(), 5))
        .isInstanceOf(AppendOutcome.Appended.class);

    assertThatThrownBy(() -> log.searchTimestamp(StagedWorld.START_MS + 500))
        .isInstanceOf(DamagedBatchException.class);
    assertThatThrownBy(log::maxTimestamp).isInstanceOf(DamagedBatchException.class);
  }
}
