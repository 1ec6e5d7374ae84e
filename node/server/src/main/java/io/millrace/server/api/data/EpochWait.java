package io.millrace.server.api.data;

import io.millrace.runtime.EventLoop;
import java.util.function.BooleanSupplier;

/// Holds a consumer's OffsetForLeaderEpoch response until this broker knows the request's leader
/// epoch. The former leader's hint can be faster than this broker's metadata, and after
/// UNKNOWN_LEADER_EPOCH a Java consumer backs off for 100 ms.
///
/// The consumer's fetches wait behind the response. So after a timeout no request waits for a
/// second, which limits the cost of metadata that does not arrive. Any thread.
final class EpochWait {
  private static final long POLL_NANOS = 2_000_000L;
  private static final int MAX_POLLS = 50;
  private static final long COOLDOWN_NANOS = 1_000_000_000L;

  private volatile boolean isCoolingDown;

  /// Runs `respond` when `isKnown` holds, and at the latest after 100 ms.
  void begin(EventLoop loop, BooleanSupplier isKnown, Runnable respond) {
    poll(loop, isKnown, respond, MAX_POLLS);
  }

  private void poll(EventLoop loop, BooleanSupplier isKnown, Runnable respond, int pollsLeft) {
    if (isKnown.getAsBoolean() || !mayWait()) {
      respond.run();
    } else if (pollsLeft > 0) {
      loop.schedule(POLL_NANOS, () -> poll(loop, isKnown, respond, pollsLeft - 1));
    } else {
      isCoolingDown = true;
      loop.schedule(COOLDOWN_NANOS, () -> isCoolingDown = false);
      respond.run();
    }
  }

  private boolean mayWait() {
    return !isCoolingDown;
  }
}
