package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Files beside the batches that are not as they were written: what they say is found again.
class DamagedIndexTest extends DamagedLog {

  @Test
  void everyFlippedByteOfTheIndexesIsFoundOrHarmless() throws IOException {
    on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID));
    on.restart();
    on.log().abandon();
    byte[] offsets = Files.readAllBytes(file(".index"));
    byte[] times = Files.readAllBytes(file(".timeindex"));
    assertThat(offsets.length).isGreaterThan(30);
    assertThat(times.length).isGreaterThan(30);
    for (int at = 0; at < offsets.length + times.length; at++) {
      for (boolean clean : new boolean[] {true, false}) {
        Files.write(file(".index"), flipped(offsets, at));
        Files.write(file(".timeindex"), flipped(times, at - offsets.length));
        on.open(new LogOpenState(0, 20, clean ? LastStop.CLEAN : LastStop.UNKNOWN, Uuid.ZERO_UUID));
        assertThat(on.readAll(0)).as("byte %s", at).isEqualTo(before);
        for (long offset = 0; offset < 20; offset++) {
          assertThat(on.readAll(offset).getFirst()).isEqualTo(before.get((int) offset));
        }
        on.log().abandon();
      }
    }
  }

  @Test
  void rebuildsMissingIndexes() throws IOException {
    Files.delete(file(".index"));
    Files.delete(file(".timeindex"));
    on.open(new LogOpenState(0, 20, LastStop.CLEAN, Uuid.ZERO_UUID));
    assertThat(on.readAll(0)).isEqualTo(before);
    assertThat(on.log().searchTimestamp(StagedWorld.START_MS + 5).offset()).isEqualTo(10);
    assertThat(on.reports.rebuilt).hasSize(1);
    on.restart();
    assertThat(Files.size(file(".index"))).isPositive();
  }

  /// Entries that were never synced may be zeros after a power failure: that is no transaction of
  /// producer 0's, and those before it are not to be told twice.
  @Test
  void findsAbortedTransactionsAgain() throws IOException {
    on.restart();
    for (int i = 0; i < 3; i++) {
      long end = on.log().logEndOffset();
      on.follow(batch().placed(end, on.leaderEpoch).by(900, 0, (int) end).transactional().of(2));
      on.append(Batches.marker(900, 0, false, 5), AppendOrigin.COORDINATOR);
    }
    List<AbortedTransaction> aborted = on.log().abortedTransactions(0, on.log().logEndOffset());
    assertThat(aborted).hasSize(3);
    on.log().abandon();
    byte[] whole = Files.readAllBytes(file(".txnindex"));
    int entry = whole.length / 3;
    for (int kept = 0; kept < 3; kept++) {
      byte[] torn = Arrays.copyOf(Arrays.copyOf(whole, kept * entry), whole.length);
      Files.write(file(".txnindex"), torn);
      on.open(new LogOpenState(0, 20, LastStop.UNKNOWN, Uuid.ZERO_UUID));
      assertThat(on.log().abortedTransactions(0, on.log().logEndOffset())).isEqualTo(aborted);
      on.log().abandon();
    }
  }

  /// A follower that asks with an epoch that its leader never had is refused for ever.
  @Test
  void knowsItsEpochsWhateverTheFileSays() throws IOException {
    int latest = on.log().epochs().latestEpoch();
    on.restart();
    on.log().abandon();
    Path path = on.dir.resolve("leader-epoch-checkpoint");
    byte[] whole = Files.readAllBytes(path);
    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] corrupt = whole.clone();
      corrupt[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(path, corrupt);
      on.open(new LogOpenState(0, 20, LastStop.CLEAN, Uuid.ZERO_UUID));
      assertThat(on.log().epochs().latestEpoch()).as("bit %d", bit).isEqualTo(latest);
      on.log().abandon();
    }
  }

  @Test
  void doesWithoutDamagedSmallFiles() throws IOException {
    on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.randomUuid()));
    on.restart();
    on.log().abandon();
    for (String name :
        new String[] {
          "leader-epoch-checkpoint", "partition.metadata", "00000000000000000020.snapshot"
        }) {
      Path path = on.dir.resolve(name);
      byte[] whole = Files.readAllBytes(path);
      for (int at = 0; at < whole.length; at++) {
        Files.write(path, flipped(whole, at));
        on.open(new LogOpenState(0, 20, LastStop.CLEAN, Uuid.ZERO_UUID));
        assertThat(on.readAll(0)).isEqualTo(before);
        assertThat(on.log().producers().activeProducers().getFirst().lastSequence()).isEqualTo(19);
        on.log().abandon();
        Files.write(path, whole);
      }
    }
  }
}
