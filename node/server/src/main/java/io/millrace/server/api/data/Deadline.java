package io.millrace.server.api.data;

import io.millrace.network.request.connection.LoopContext;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Timer;
import org.jspecify.annotations.Nullable;

/// A deadline that is set and cleared far more often than it passes. It leaves its timer running,
/// and schedules the remainder if the deadline has moved when the timer fires. Belongs to one loop.
final class Deadline {

  private final LoopContext loop;
  private final Clock clock;
  private final Runnable onExpiration;
  private final Runnable onTimer = this::onTimer;

  private boolean set;
  private long deadlineNanos;
  private @Nullable Timer timer;
  private long timerNanos;

  Deadline(LoopContext loop, Clock clock, Runnable onExpiration) {
    this.loop = loop;
    this.clock = clock;
    this.onExpiration = onExpiration;
  }

  /// @param atNanos a time of [Clock#nanos]
  void set(long atNanos) {
    set = true;
    deadlineNanos = atNanos;
    if (timer == null || atNanos - timerNanos < 0) {
      cancelTimer();
      timerNanos = atNanos;
      timer = loop.loop().schedule(Math.max(0, atNanos - clock.nanos()), onTimer);
    }
  }

  void clear() {
    set = false;
  }

  void close() {
    clear();
    cancelTimer();
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void onTimer() {
    timer = null;
    if (set && deadlineNanos != timerNanos) {
      set(deadlineNanos);
    } else if (set) {
      set = false;
      loop.step(onExpiration);
    }
  }
}
