package io.millrace.server.api.data;

import io.millrace.network.request.connection.LoopContext;
import io.millrace.runtime.Timer;
import org.jspecify.annotations.Nullable;

/// A deadline that is set and cleared far more often than it passes. It leaves its timer running,
/// and schedules the remainder if the deadline has moved when the timer fires. Belongs to one loop.
final class Deadline {

  private final LoopContext loop;
  private final Runnable onExpiration;
  private final Runnable onTimer = this::onTimer;

  private boolean set;
  private boolean expired;
  private long deadlineNanos;
  private @Nullable Timer timer;
  private long timerNanos;

  Deadline(LoopContext loop, Runnable onExpiration) {
    this.loop = loop;
    this.onExpiration = onExpiration;
  }

  /// @param atNanos a time of [LoopContext#nanos]
  void set(long atNanos) {
    set = true;
    deadlineNanos = atNanos;
    if (timer == null || atNanos - timerNanos < 0) {
      cancelTimer();
      timerNanos = atNanos;
      timer = loop.loop().schedule(Math.max(0, atNanos - loop.nanos()), onTimer);
    }
  }

  void setIfEarlier(long atNanos) {
    if (!set || atNanos - deadlineNanos < 0) {
      set(atNanos);
    }
  }

  /// Expires now, whether or not it is set. The caller runs in a step of the loop.
  void expire() {
    set = false;
    expired = true;
    onExpiration.run();
  }

  /// Whether it has expired since [#clear].
  boolean hasExpired() {
    return expired;
  }

  void clear() {
    set = false;
    expired = false;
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
      expired = true;
      loop.step(onExpiration);
    }
  }
}
