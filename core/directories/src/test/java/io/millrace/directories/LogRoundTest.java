package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.Clock;
import io.millrace.virtual.FakeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRoundTest {

  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
  private final List<String> told = new ArrayList<>();
  private long stepNanos;
  private long now;

  private final Clock clock = new FakeClock(() -> now);

  private LogRound<String> round(String... logs) {
    return new LogRound<>(jobs::add, clock, List.of(logs), this::step, () -> told.add("over"));
  }

  private void step(String log) {
    now += stepNanos;
    told.add(log);
    if (log.equals("broken")) {
      throw new IllegalStateException(log);
    }
  }

  private void runAll() {
    for (Runnable job = jobs.poll(); job != null; job = jobs.poll()) {
      job.run();
    }
  }

  @Test
  void slowStepsLetOthersHaveTheWorkerInBetween() {
    stepNanos = 50_000_000;
    jobs.add(round("a", "b", "c")::run);
    jobs.add(() -> told.add("another"));
    runAll();
    assertThat(told).containsExactly("a", "another", "b", "c", "over");
  }

  @Test
  void quickStepsAreDoneInOneGo() {
    jobs.add(round("a", "b", "c")::run);
    jobs.add(() -> told.add("another"));
    runAll();
    assertThat(told).containsExactly("a", "b", "c", "over", "another");
  }

  @Test
  void isOverWhereThereAreNoLogs() {
    round().run();
    assertThat(told).containsExactly("over");
  }

  /// Whoever waits for the end begins the next round.
  @Test
  void isOverWhenAStepFails() {
    assertThatThrownBy(round("broken", "b")::run).isInstanceOf(IllegalStateException.class);
    assertThat(told).containsExactly("broken", "over");
    assertThat(jobs).isEmpty();
  }
}
