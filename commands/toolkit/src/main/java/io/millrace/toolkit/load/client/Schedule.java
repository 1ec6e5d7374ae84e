package io.millrace.toolkit.load.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The due times of one loop's share of the requests of a step.
final class Schedule {
  /// A record that has not been sent this long after the end is dropped, so that an overloaded
  /// cluster cannot prolong a step without limit.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final double firstNanos;
  private final double intervalNanos;
  private long count;
  private long taken;
  private long endNanos;

  /// @param loop takes every `loops`th record, beginning with this one
  Schedule(long startNanos, double rate, long records, int loop, int loops) {
    firstNanos = startNanos + loop * 1e9 / rate;
    intervalNanos = loops * 1e9 / rate;
    count = Math.ceilDiv(records - loop, loops);
    endNanos = startNanos + (long) (records * 1e9 / rate);
  }

  /// For a closed loop, which begins now and calls [#tryTake].
  static Schedule limited(double maxRate, long requests, Duration time) {
    long nowNanos = LoadLoop.nowNanos();
    var schedule = new Schedule(nowNanos, maxRate, requests, 0, 1);
    schedule.endNanos = nowNanos + time.toNanos();
    return schedule;
  }

  /// Returns false once the requests or the time are used up.
  boolean tryTake(long nowNanos) {
    if (nowNanos >= endNanos || taken == count) {
      count = taken;
      return false;
    }
    taken++;
    return true;
  }

  long remaining() {
    return count - taken;
  }

  /// [Long#MAX_VALUE] if no record remains.
  long nextDueNanos() {
    return taken < count ? (long) (firstNanos + taken * intervalNanos) : Long.MAX_VALUE;
  }

  void take(long records) {
    taken += records;
  }

  long dropNanos() {
    return endNanos + GRACE_NANOS;
  }

  /// No further record will be due.
  void cancel(long nowNanos) {
    count = taken;
    endNanos = Math.min(endNanos, nowNanos - GRACE_NANOS / 2);
  }
}
