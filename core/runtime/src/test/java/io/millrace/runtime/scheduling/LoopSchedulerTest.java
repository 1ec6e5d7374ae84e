package io.millrace.runtime.scheduling;

import static io.millrace.runtime.scheduling.WorkClass.CLUSTER;
import static io.millrace.runtime.scheduling.WorkClass.DATA;
import static io.millrace.runtime.scheduling.WorkClass.METADATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.runtime.scheduling.LoopScheduler.Task;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoopSchedulerTest {

  private static final long SECOND = 1_000_000_000;

  private long nanos;
  private final Queue<Runnable> rounds = new ArrayDeque<>();
  private final LoopScheduler scheduler = new LoopScheduler(rounds::add, () -> nanos);
  private final Map<String, Long> used = new HashMap<>();

  /// A connection that always has another request.
  private void saturate(WorkClass workClass, String application, long costNanos) {
    Runnable request =
        () -> {
          nanos += costNanos;
          used.merge(application, costNanos, Long::sum);
          saturate(workClass, application, costNanos);
        };
    scheduler.submit(new Task(request), workClass, application);
  }

  private void runOneSecond() {
    while (nanos < SECOND) {
      rounds.remove().run();
    }
  }

  @Test
  void workRunsInlineUntilThePollsTimeIsUsed() {
    assertThat(scheduler.mayRun(DATA)).isTrue();
    scheduler.record(LoopScheduler.INLINE_NANOS);
    assertThat(scheduler.mayRun(DATA)).isFalse();
    assertThat(scheduler.mayRun(CLUSTER)).isTrue();
    scheduler.onPoll();
    assertThat(scheduler.mayRun(DATA)).isTrue();
  }

  @Test
  void aQueueDelaysOnlyItsOwnClass() {
    saturate(METADATA, "storm", 50_000);
    assertThat(scheduler.mayRun(METADATA)).isFalse();
    assertThat(scheduler.mayRun(DATA)).isTrue();
  }

  @Test
  void applicationsGetEqualTimeWhateverTheirConnectionsAndCosts() {
    for (int i = 0; i < 1_000; i++) {
      saturate(DATA, "many", 20_000);
    }
    saturate(DATA, "expensive", 3_000_000);
    saturate(DATA, "small", 10_000);
    runOneSecond();
    assertThat(used.values())
        .hasSize(3)
        .allSatisfy(it -> assertThat(it).isCloseTo(SECOND / 3, withinPercentage(3)));
  }

  @Test
  void classesShareTheLoopByWeight() {
    int weights = 0;
    for (WorkClass workClass : WorkClass.values()) {
      saturate(workClass, workClass.name(), 70_000);
      weights += workClass.weight;
    }
    runOneSecond();
    for (WorkClass workClass : WorkClass.values()) {
      assertThat(used.get(workClass.name()))
          .isCloseTo(SECOND * workClass.weight / weights, withinPercentage(3));
    }
  }

  @Test
  void aLoneApplicationGetsEachWholeRound() {
    saturate(METADATA, "only", 10_000);
    rounds.remove().run();
    assertThat(nanos).isEqualTo(LoopScheduler.ROUND_NANOS);
    assertThat(rounds).hasSize(1);
  }

  @Test
  void aTaskIsQueuedOnceAndCanBeCancelled() {
    Task kept = new Task(() -> nanos += 1);
    Task cancelled = new Task(() -> nanos += 10);
    scheduler.submit(cancelled, METADATA, "a");
    scheduler.submit(kept, DATA, "a");
    scheduler.submit(kept, DATA, "b");
    scheduler.cancel(cancelled);
    rounds.remove().run();
    assertThat(nanos).isEqualTo(1);
    assertThat(rounds).isEmpty();
  }

  @Test
  void aFailingTaskDoesNotStopTheOthers() {
    scheduler.submit(
        new Task(() -> {
          throw new IllegalStateException();
        }),
        DATA,
        "a");
    saturate(DATA, "b", 10_000);
    assertThatThrownBy(rounds.remove()::run).isInstanceOf(IllegalStateException.class);
    rounds.remove().run();
    assertThat(used).containsKey("b");
  }
}
