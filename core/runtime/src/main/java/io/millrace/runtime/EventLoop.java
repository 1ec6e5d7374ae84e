package io.millrace.runtime;

import io.millrace.runtime.scheduling.LoopScheduler;
import java.util.concurrent.Executor;

/// One thread's queue of steps. State that belongs to a loop is touched by its steps only, so it
/// needs no lock. All methods may be called from any thread.
public interface EventLoop extends Executor {

  /// Unique within the node, for logs and metrics.
  String name();

  /// Whether the caller already runs on this loop. Never post to yourself what you can do now.
  boolean inLoop();

  /// Runs `step` on this loop, after everything posted before it by the same caller. A step that
  /// throws is a programmer error: it is reported to the loop's fault handler, and the loop goes
  /// on.
  @Override
  void execute(Runnable step);

  /// Runs `step` after the loop has polled its sockets again. Sliced work continues this way.
  default void executeAfterPoll(Runnable step) {
    execute(step);
  }

  /// Runs `step` on this loop once, not before `delayNanos` have passed. Any delay is allowed, also
  /// [Long#MAX_VALUE].
  Timer schedule(long delayNanos, Runnable step);

  /// Measured only by loops with real sockets. Any thread.
  default LoopLoad load() {
    return LoopLoad.IDLE;
  }

  /// The fraction of the last 100 ms in which the loop did not wait for work. Measured only by
  /// loops with real sockets. On the loop only.
  default double utilization() {
    return 0;
  }

  /// Orders the work of connections. Only loops that can have connections have one.
  default LoopScheduler scheduler() {
    throw new UnsupportedOperationException("not a connection loop: " + name());
  }
}
