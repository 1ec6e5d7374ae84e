package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.segment.CorruptRange;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A last batch that has rotted: behind it nothing tells how many offsets it had.
class LastBatchDamageTest extends DamagedLog {

  private static final int LAST = 9;
  private static final byte JUNK = 77;

  private byte[] sound = new byte[0];
  private int size;

  @BeforeEach
  void measure() throws IOException {
    sound = Files.readAllBytes(file(".log"));
    size = sound.length / 10;
  }

  /// Opens the log with junk in a part of its last batches.
  private CorruptRange openWithJunk(int batch, int from, int to, LastStop lastStop)
      throws IOException {
    byte[] damaged = sound.clone();
    Arrays.fill(damaged, batch * size + from, batch * size + to, JUNK);
    Files.write(file(".log"), damaged);
    on.open(new LogOpenState(0, 0, lastStop, Uuid.ZERO_UUID));
    assertThat(on.log().damage()).as("junk from %s to %s", from, to).hasSize(1);
    return on.log().damage().getFirst();
  }

  private RepairOutcome repair(CorruptRange range, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(sound);
    RepairOutcome outcome = on.log().repairs().repair(range, bytes, range.position(), length);
    if (outcome instanceof RepairOutcome.Whole whole) {
      whole.file().release();
      on.log().repairs().onSynced(range);
    }
    return outcome;
  }

  private void isAsItWas() {
    assertThat(on.log().damage()).isEmpty();
    assertThat(on.readAll(0)).isEqualTo(before);
    assertThat(on.log().logEndOffset()).isEqualTo(20);
    assertThat(on.log().knownEnd()).isEqualTo(20);
    assertThat(on.appended(batch().by(4, 0, 20).of(1)).firstOffset()).isEqualTo(20);
    on.log().abandon();
  }

  /// Nothing but the next batch tells of a wrong offset or epoch.
  private static boolean isUnchecked(int from, int to) {
    return to <= 8 || (from >= 12 && to <= 16);
  }

  /// A cut log may have such a batch after a power failure, one whose process was killed has not.
  @Test
  void isNotCutForAnOffsetThatCannotBe() throws IOException {
    CorruptRange range = openWithJunk(LAST, 0, 1, LastStop.KILLED);
    assertThat(repair(range, size)).isInstanceOf(RepairOutcome.Whole.class);
    isAsItWas();
  }

  @Test
  void isRepairedWhateverPartOfItHasRotted() throws IOException {
    for (LastStop lastStop : new LastStop[] {LastStop.UNKNOWN, LastStop.KILLED}) {
      for (int from = 0; from < 70; from += 3) {
        for (int to : new int[] {from + 1, from + 13, 61, size}) {
          if (to > from && !isUnchecked(from, to)) {
            CorruptRange range = openWithJunk(LAST, from, to, lastStop);
            assertThat(on.log().knownEnd()).isEqualTo(18);
            assertThat(repair(range, size)).isInstanceOf(RepairOutcome.Whole.class);
            isAsItWas();
          }
        }
      }
    }
  }

  @Test
  void severalLastBatchesAreRepairedInPieces() throws IOException {
    CorruptRange range = openWithJunk(LAST - 2, 0, 3 * size, LastStop.UNKNOWN);
    assertThat(on.log().logEndOffset()).isEqualTo(15);
    on.log().epochs().assign(on.leaderEpoch + 1, 15);

    RepairOutcome first = repair(range, 2 * size);
    CorruptRange left = ((RepairOutcome.Smaller) first).left();
    assertThat(left.firstOffset()).isEqualTo(18);
    assertThat(on.log().logEndOffset()).isEqualTo(19);

    assertThat(repair(left, size)).isInstanceOf(RepairOutcome.Whole.class);
    assertThat(on.log().latestEpoch()).isEqualTo(on.leaderEpoch);
    isAsItWas();
  }

  @Test
  void goesOnBehindWhatNobodyHas() throws IOException {
    CorruptRange range = openWithJunk(LAST, 0, size, LastStop.UNKNOWN);
    on.log().repairs().markLost(range, true);
    assertThat(on.log().knownEnd()).isEqualTo(on.log().logEndOffset());

    on.log().incrementLogStartOffset(on.log().logEndOffset());

    assertThat(on.appended(batch().of(1)).firstOffset()).isEqualTo(19);
  }
}
