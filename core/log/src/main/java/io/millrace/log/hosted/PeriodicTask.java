package io.millrace.log.hosted;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Workers;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A task that is timed on a loop and runs on workers, never twice at a time. Thread-safe.
public final class PeriodicTask {

  /// One run, which may continue on other workers.
  @FunctionalInterface
  public interface Body {
    void begin(Runnable done);
  }

  private final Workers workers;
  private final Clock clock;
  private final LongSupplier intervalMs;
  private final Body body;
  private @Nullable EventLoop loop;

  /// Identifies the only timer that may start a run.
  private long generation;

  private boolean running;
  private boolean repeat;
  private long dueNanos;

  /// @param intervalMs from the end of one run to the next
  public PeriodicTask(Workers workers, Clock clock, LongSupplier intervalMs, Body body) {
    this.workers = workers;
    this.clock = clock;
    this.intervalMs = intervalMs;
    this.body = body;
  }

  /// @param maxDelayMs limits the time before the first run
  public synchronized void start(EventLoop on, long maxDelayMs) {
    loop = on;
    schedule(Math.min(maxDelayMs, intervalMs.getAsLong()));
  }

  public synchronized void stop() {
    loop = null;
  }

  /// Starts an extra run now, or after the current one.
  public synchronized void runSoon() {
    if (running) {
      repeat = true;
    } else if (loop != null) {
      running = true;
      dueNanos = clock.nanos();
      workers.execute(() -> body.begin(this::onDone));
    }
  }

  /// How long the current run has been due; 0 between runs.
  public synchronized long backlogNanos() {
    return running ? clock.nanos() - dueNanos : 0;
  }

  private synchronized void onDone() {
    running = false;
    if (repeat) {
      repeat = false;
      runSoon();
    } else {
      schedule(intervalMs.getAsLong());
    }
  }

  private void schedule(long delayMs) {
    long scheduled = ++generation;
    if (loop != null) {
      loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> onTimer(scheduled));
    }
  }

  private synchronized void onTimer(long scheduled) {
    if (scheduled == generation && !running) {
      runSoon();
    }
  }
}
