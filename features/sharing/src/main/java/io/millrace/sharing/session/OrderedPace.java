package io.millrace.sharing.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/// Adapts the fetches of one session to a group with `share.order=key`.
///
/// The record limit starts at 1 and doubles, or the first worker to join would lock the keys that
/// the others are about to ask for.
///
/// A member has partitions on all brokers, and some clients fetch from one broker at a time. One
/// that does not return at once after an empty fetch has been elsewhere, so it waits only briefly.
final class OrderedPace {
  private static final long ABSENCE_NANOS = MILLISECONDS.toNanos(25);
  private static final int BRIEF_WAIT_MS = 50;

  private long maxRecords = 1;
  private boolean timedOut;
  private long timeoutNanos;

  int maxRecords(int requested) {
    return (int) Math.min(requested, maxRecords);
  }

  void onAcquired(long records) {
    maxRecords = Math.max(maxRecords, 2 * records);
    timedOut &= records == 0;
  }

  int waitMs(int requestedMs, long nowNanos) {
    boolean absent = timedOut && nowNanos - timeoutNanos > ABSENCE_NANOS;
    return absent ? Math.min(requestedMs, BRIEF_WAIT_MS) : requestedMs;
  }

  void onTimeout(long nowNanos) {
    timedOut = true;
    timeoutNanos = nowNanos;
  }
}
