package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where a log ends whose last writes, or last segments, are not all there: what was promised
/// stays, the rest is cut.
class TornTailTest extends DamagedLog {

  /// It has nothing behind, as a torn tail has, but it was flushed.
  @Test
  void whatWasFlushedIsNoTornTail() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    // Of the header its length, its last offset and its magic, and a record.
    for (int at : new int[] {9, 23, 16, 100}) {
      for (LastStop stop : new LastStop[] {LastStop.KILLED, LastStop.UNKNOWN}) {
        on.reports.damaged.clear();
        Files.write(file(".log"), flipped(whole, 9 * size + at));
        on.open(new LogOpenState(0, 20, stop, Uuid.ZERO_UUID));
        assertThat(on.reports.damaged)
            .as("byte %s, %s", at, stop)
            .containsExactly(damage(18, 20, 9 * size, 10 * size));
        assertThat(on.log().logEndOffset()).isEqualTo(20);
        assertThat(Files.size(file(".log"))).isEqualTo(whole.length);
        on.log().abandon();
      }
    }
  }

  @Test
  void aTornTailBehindWhatWasFlushedIsCut() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    Files.write(file(".log"), Arrays.copyOf(flipped(whole, 8 * size + 100), 9 * size + 70));
    on.open(new LogOpenState(0, 18, LastStop.KILLED, Uuid.ZERO_UUID));
    assertThat(on.reports.damaged).containsExactly(damage(16, 18, 8 * size, 9 * size));
    assertThat(on.log().logEndOffset()).isEqualTo(18);
    assertThat(Files.size(file(".log"))).isEqualTo(9L * size);
  }

  @Test
  void belowTheRecoveryPointNothingIsCutWhateverTheEndWas() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    for (LastStop stop : new LastStop[] {LastStop.KILLED, LastStop.UNKNOWN}) {
      // The last batch's length, its records, all of it.
      for (int at : new int[] {9, 100, -1}) {
        byte[] corrupt = at < 0 ? Arrays.copyOf(whole, 9 * size) : flipped(whole, 9 * size + at);
        Files.write(file(".log"), Arrays.copyOf(corrupt, whole.length));
        reopenSynced(20, stop);
        assertThat(on.reports.damaged).containsExactly(damage(18, 20, 9 * size, 10 * size));
        assertThat(on.log().logEndOffset()).isEqualTo(20);
        assertThat(on.log().checkpointOffset()).isEqualTo(18);
        assertThat(Files.size(file(".log"))).isEqualTo(whole.length);
        assertThat(on.readAll(0, 18)).isEqualTo(before.subList(0, 18));
        on.log().abandon();
        on.reports.damaged.clear();
      }
    }
  }

  @Test
  void aCleanStopIsNotBelievedWhereTheLogEndsEarlier() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    Files.write(file(".log"), Arrays.copyOf(whole, whole.length / 10 * 9));
    reopenSynced(20, LastStop.CLEAN);
    assertThat(on.log().logEndOffset()).isEqualTo(18);
    assertThat(on.log().integrity()).isEqualTo(Integrity.LACKING);
    assertThat(on.reports.lacking).containsExactly(18L);
    on.log().abandon();

    Files.write(file(".log"), flipped(whole, whole.length / 10 * 9 + 9));
    reopenSynced(20, LastStop.CLEAN);
    assertThat(on.log().logEndOffset()).isEqualTo(20);
    assertThat(on.log().firstDamage()).isNotNull();
  }

  @Test
  void aLastBatchThatIsAllThereIsCorruptionAndNoTornWrite() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    for (int at : new int[] {8, 11, 18, 25, 60, size - 1}) {
      Files.write(file(".log"), flipped(whole, 9 * size + at));
      reopenSynced(0, LastStop.KILLED);
      assertThat(on.log().firstDamage()).as("byte %s", at).isNotNull();
      assertThat(on.log().logEndOffset()).as("byte %s", at).isBetween(19L, 20L);
      on.log().abandon();
    }
  }

  /// The next segment's beginning may reach the device before this one's end.
  @Test
  void whatAPowerFailureTookBetweenSegmentsEndsTheLogAlsoWithoutARecoveryPoint()
      throws IOException {
    on.open(new LogOpenState(0, 0, LastStop.KILLED, Uuid.ZERO_UUID)).roll();
    on.append(batch().of(2));
    on.log().abandon();
    byte[] whole = Files.readAllBytes(file(".log"));

    // All below 20 was compacted: nobody misses what is not there.
    for (long compactedBelow : new long[] {20, 0}) {
      Files.write(file(".log"), Arrays.copyOf(whole, whole.length / 10 * 9));
      PartitionLog log =
          on.open(
              new LogOpenState(
                  0,
                  -1,
                  LastStop.UNKNOWN,
                  Uuid.ZERO_UUID,
                  false,
                  compactedBelow,
                  JournalReplay.State.ABSENT));
      assertThat(log.logEndOffset()).isEqualTo(compactedBelow == 0 ? 18 : 22);
      log.abandon();
    }
  }

  @Test
  void endsAtTheFirstBadBatchWhereNothingWasPromised() throws IOException {
    on.with("flush.messages", Long.MAX_VALUE);
    int size = Files.readAllBytes(file(".log")).length / 10;
    put(file(".log"), 4 * size + 100, new byte[] {77});
    reopen();
    assertThat(on.reports.damaged).isEmpty();
    assertThat(on.log().logEndOffset()).isEqualTo(8);
    assertThat(on.readAll(0)).isEqualTo(before.subList(0, 8));
    assertThat(Files.size(file(".log"))).isEqualTo(4L * size);
  }

  /// Kafka and release 0.8 promise nothing by default, and leave no journal then.
  @ParameterizedTest
  @CsvSource({"ABSENT, 8", "WHOLE, 20"})
  void theJournalTellsWhetherTheLastProcessSynced(JournalReplay.State journal, long end)
      throws IOException {
    on.config = LogConfig.DEFAULTS;
    put(file(".log"), 4 * batchSize() + 100, new byte[] {77});
    on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID, false, 0, journal));
    assertThat(on.log().logEndOffset()).isEqualTo(end);
  }

  @Test
  void ofAKilledProcessTheTornEndIsCutAndTheRestRead() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    for (long point : new long[] {0, 8, 18}) {
      Files.write(file(".log"), Arrays.copyOf(whole, whole.length - 40));
      on.open(new LogOpenState(0, point, LastStop.KILLED, Uuid.ZERO_UUID));
      assertThat(on.readAll(0)).isEqualTo(before.subList(0, 18));
      on.log().abandon();
      Files.write(file(".log"), whole);
      on.open(new LogOpenState(0, point, LastStop.KILLED, Uuid.ZERO_UUID));
      assertThat(on.readAll(0)).isEqualTo(before);
      assertThat(on.log().searchTimestamp(StagedWorld.START_MS + 9).offset()).isEqualTo(18);
      assertThat(on.log().latestEpoch()).isEqualTo(on.leaderEpoch);
      assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(19);
      on.log().abandon();
    }
    assertThat(on.reports.damaged).isEmpty();
  }

  @Test
  void cutsATornTail() throws IOException {
    byte[] whole = Files.readAllBytes(file(".log"));
    int size = whole.length / 10;
    for (int length = whole.length - 1; length > whole.length - size; length -= 7) {
      Files.write(file(".log"), Arrays.copyOf(whole, length));
      reopen();
      assertThat(on.log().logEndOffset()).isEqualTo(18);
      assertThat(on.readAll(0)).isEqualTo(before.subList(0, 18));
      assertThat(on.reports.damaged).isEmpty();
      on.log().abandon();
    }
  }

  /// Power goes; of three segments that nobody flushed the device has the first and the last.
  private void loseTheMiddleSegment() throws IOException {
    reopen();
    on.log().roll();
    on.append(batch().by(4, 0, 20).of(2));
    on.log().roll();
    on.append(batch().by(4, 0, 22).of(2));
    on.log().abandon();
    Files.delete(on.dir.resolve("00000000000000000020.log"));
  }

  @Test
  void aLogEndsWhereASegmentWasLost() throws IOException {
    for (String policy : new String[] {"delete", "compact"}) {
      on.with("cleanup.policy", policy);
      loseTheMiddleSegment();
      reopen();
      assertThat(on.log().logEndOffset()).isEqualTo(20);
      assertThat(on.readAll(0)).isEqualTo(before);
      assertThat(on.dir.resolve("00000000000000000022.log")).doesNotExist();
      on.log().abandon();
    }
  }

  @Test
  void whatKafkaMayHaveCompactedIsNoLoss() throws IOException {
    on.with("cleanup.policy", "compact");
    loseTheMiddleSegment();
    padAsKafka(on.dir.resolve("00000000000000000022.index"));
    reopen();
    assertThat(on.log().logEndOffset()).isEqualTo(24);
    assertThat(on.readAll(0)).hasSize(22);
  }

  @Test
  void anIndexThatLostItsEndIsNotKafkas() throws IOException {
    on.with("cleanup.policy", "compact");
    loseTheMiddleSegment();
    put(on.dir.resolve("00000000000000000022.index"), 0, new byte[30]);
    reopen();
    assertThat(on.log().logEndOffset()).isEqualTo(20);
  }
}
