package io.millrace.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  private final ManualLoop loop = new ManualLoop();
  private Runnable step = () -> {};
  private final PeriodicTask task = new PeriodicTask(10, () -> step.run());

  @Test
  void keepsOneTimerUntilItIsStopped() {
    task.start(loop);
    task.start(loop);
    loop.timers.remove().run();
    assertThat(loop.timers).hasSize(1);
    task.stop();
    assertThat(loop.timers).isEmpty();
  }

  @Test
  void startsAgainAfterItsStepHasStoppedIt() {
    step = task::stop;
    task.start(loop);
    loop.timers.remove().run();
    assertThat(loop.timers).isEmpty();
    task.start(loop);
    assertThat(loop.timers).hasSize(1);
  }

  @Test
  void continuesAfterAStepHasThrown() {
    step =
        () -> {
          throw new IllegalStateException();
        };
    task.start(loop);
    assertThatThrownBy(loop.timers.remove()::run).isInstanceOf(IllegalStateException.class);
    assertThat(loop.timers).hasSize(1);
  }

  private static final class ManualLoop implements EventLoop {
    final Queue<Runnable> timers = new ArrayDeque<>();

    @Override
    public String name() {
      return "manual";
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void execute(Runnable step) {
      step.run();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable step) {
      timers.add(step);
      return () -> timers.remove(step);
    }
  }
}
