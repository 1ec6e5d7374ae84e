package io.millrace.directories;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Workers;
import java.util.Iterator;
import java.util.function.Consumer;

/// A step for each log of a node, one after the other on a worker. The steps may wait for the disk,
/// each for long: the worker goes back to its queue in between, since others wait there for what is
/// due at once.
///
/// @param <L> what stands for a log
final class LogRound<L> {

  /// So long a worker takes one log after the other.
  private static final long TURN_NANOS = 2_000_000;

  private final Workers workers;
  private final Clock clock;
  private final Iterator<L> logs;
  private final Consumer<L> step;
  private final Runnable then;

  /// @param then called once, behind the last step
  LogRound(Workers workers, Clock clock, Iterable<L> logs, Consumer<L> step, Runnable then) {
    this.workers = workers;
    this.clock = clock;
    this.logs = logs.iterator();
    this.step = step;
    this.then = then;
  }

  /// On a worker.
  void run() {
    boolean goesOn = false;
    try {
      long begun = clock.nanos();
      while (logs.hasNext() && !goesOn) {
        step.accept(logs.next());
        goesOn = logs.hasNext() && clock.nanos() - begun >= TURN_NANOS;
      }
    } finally {
      if (!goesOn) {
        then.run();
      }
    }
    if (goesOn) {
      workers.execute(this::run);
    }
  }
}
