package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class LoopStallsTest {
  private static final long MS = 1_000_000;
  private static final long MINUTE = LoopStalls.WINDOW_NANOS;

  private final LoopStalls stalls = new LoopStalls("loop");

  @Test
  void aTurnBelowTenMillisecondsIsNoStall() {
    stalls.onTurn(0, 10 * MS - 1);

    assertThat(stalls.summary(10 * MS)).isEqualTo(new LoopStalls.Summary("loop", 0, 0));
  }

  @Test
  void theLongestStallStaysForOneToTwoMinutesWhateverTheScrapes() {
    long start = -5 * MINUTE;
    stalls.onTurn(start, start + 80 * MS);
    stalls.onTurn(start + 100 * MS, start + 110 * MS);
    stalls.onTurn(start + MINUTE, start + MINUTE + 20 * MS);

    assertThat(stalls.summary(start + MINUTE + 30 * MS).longestNanos()).isEqualTo(80 * MS);
    assertThat(stalls.summary(start + 2 * MINUTE - 1).longestNanos()).isEqualTo(80 * MS);
    assertThat(stalls.summary(start + 2 * MINUTE).longestNanos()).isEqualTo(20 * MS);
    assertThat(stalls.summary(start + 3 * MINUTE)).isEqualTo(new LoopStalls.Summary("loop", 3, 0));
  }

  @Test
  void aStallExpiresWithoutAScrapeInBetween() {
    stalls.onTurn(0, 80 * MS);

    assertThat(stalls.summary(2 * MINUTE).longestNanos()).isZero();
  }

  @Test
  void aLongStepIsAStallOfItsThread() throws Exception {
    try (RealWorld world = RealWorld.builder().loops(1).build()) {
      var loop = world.loops().getFirst();
      var nextTurn = new CompletableFuture<String>();
      loop.execute(() -> {
        long end = System.nanoTime() + 30 * MS;
        while (end - System.nanoTime() > 0) {
          LockSupport.parkNanos(end - System.nanoTime());
        }
        loop.schedule(20 * MS, () -> nextTurn.complete(Thread.currentThread().getName()));
      });
      String thread = nextTurn.get(60, TimeUnit.SECONDS);

      assertThat(world.stalls())
          .filteredOn(summary -> summary.thread().equals(thread))
          .singleElement()
          .satisfies(summary -> assertThat(summary.longestNanos()).isGreaterThanOrEqualTo(30 * MS));
    }
  }
}
