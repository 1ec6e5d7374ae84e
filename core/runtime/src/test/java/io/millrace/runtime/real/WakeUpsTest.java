package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WakeUpsTest {

  private final List<String> woken = new ArrayList<>();
  private final Runnable first = () -> woken.add("first");
  private final Runnable second = () -> woken.add("second");
  private long nowNanos;
  private final WakeUps wakeUps = new WakeUps(() -> nowNanos);

  @Test
  void wakesEachLoopOncePerTurn() {
    for (int request = 0; request < 100; request++) {
      wakeUps.add(first);
      wakeUps.add(second);
      wakeUps.runIfOverdue();
    }
    assertThat(woken).isEmpty();

    wakeUps.run();
    wakeUps.run();

    assertThat(woken).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void aLongTurnDoesNotKeepOtherLoopsWaiting() {
    wakeUps.add(first);
    nowNanos += WakeUps.MAX_DELAY_NANOS;
    wakeUps.add(second);

    wakeUps.runIfOverdue();

    assertThat(woken).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void noStepBetweenSleepingLoopsIsLeftWaiting() throws Exception {
    try (RealWorld world = RealWorld.builder().loops(3).build()) {
      var done = new CompletableFuture<Boolean>();
      pass(world.loops(), 600, done);
      assertThat(done.get(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  private static void pass(List<EventLoop> loops, int left, CompletableFuture<Boolean> done) {
    if (left == 0) {
      done.complete(true);
    } else {
      loops.get(left % loops.size()).execute(() -> pass(loops, left - 1, done));
    }
  }
}
