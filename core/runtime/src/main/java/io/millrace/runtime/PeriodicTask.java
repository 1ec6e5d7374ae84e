package io.millrace.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A task that repeats with a fixed delay, never twice at a time. It is timed on a loop, and runs
/// on that loop or on workers. Thread-safe.
public final class PeriodicTask {

  /// One run, which may continue on other workers.
  @FunctionalInterface
  public interface Body {
    void begin(Runnable done);
  }

  private final @Nullable Workers workers;
  private final LongSupplier nanos;
  private final LongSupplier intervalMs;
  private final Body body;
  private @Nullable EventLoop loop;
  private Timer timer = () -> {};

  /// Identifies the only timer that may start a run.
  private long generation;

  private boolean running;
  private boolean repeat;
  private long dueNanos;

  /// A task that runs on its loop. A step that throws does not end it.
  public PeriodicTask(long intervalMs, Runnable step) {
    this(() -> intervalMs, step);
  }

  /// The same with an interval that may change.
  public PeriodicTask(LongSupplier intervalMs, Runnable step) {
    this.workers = null;
    this.nanos = () -> 0;
    this.intervalMs = intervalMs;
    this.body =
        done -> {
          try {
            step.run();
          } finally {
            done.run();
          }
        };
  }

  /// A task that runs on workers.
  ///
  /// @param intervalMs from the end of one run to the next
  public PeriodicTask(Workers workers, Clock clock, LongSupplier intervalMs, Body body) {
    this.workers = workers;
    this.nanos = clock::nanos;
    this.intervalMs = intervalMs;
    this.body = body;
  }

  /// Schedules the first run after one interval.
  ///
  /// @return false if the task was already started, and nothing has changed
  public synchronized boolean start(EventLoop on) {
    if (loop != null) {
      return false;
    }
    start(on, Long.MAX_VALUE);
    return true;
  }

  /// @param maxDelayMs limits the time before the first run
  public synchronized void start(EventLoop on, long maxDelayMs) {
    loop = on;
    schedule(Math.min(maxDelayMs, intervalMs.getAsLong()));
  }

  /// A current run continues, and may itself call this. The task can be started again.
  public synchronized void stop() {
    loop = null;
    timer.cancel();
  }

  /// Starts an extra run now, or after the current one.
  public synchronized void runSoon() {
    if (running) {
      repeat = true;
    } else if (loop != null) {
      running = true;
      dueNanos = nanos.getAsLong();
      (workers != null ? workers : loop).execute(() -> body.begin(this::onDone));
    }
  }

  /// How long the current run on workers has been due; 0 between runs.
  public synchronized long backlogNanos() {
    return running ? nanos.getAsLong() - dueNanos : 0;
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
    timer.cancel();
    if (loop != null) {
      timer = loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> onTimer(scheduled));
    }
  }

  private void onTimer(long scheduled) {
    synchronized (this) {
      if (scheduled != generation || running || loop == null) {
        return;
      }
      if (workers != null) {
        runSoon();
        return;
      }
      running = true;
    }
    body.begin(this::onDone);
  }
}
