package io.millrace.metadata.broker;

/// A period that repeated messages extend. One thread renews it, and any thread may read it.
public final class Lease {

  private static final long NEVER = Long.MIN_VALUE / 2;

  private final long durationNanos;
  private volatile long renewedNanos = NEVER;
  private volatile long resumedNanos = NEVER;

  /// @param durationNanos [Long#MAX_VALUE] if it never expires
  public Lease(long durationNanos) {
    this.durationNanos = durationNanos;
  }

  /// @param fromNanos the start of the new period, which may have ended already
  public void renew(long fromNanos, long nowNanos) {
    if (renewedNanos != NEVER && isExpired(nowNanos)) {
      resumedNanos = nowNanos;
    }
    renewedNanos = Math.max(renewedNanos, fromNanos);
  }

  public boolean isExpired(long nowNanos) {
    return nowNanos - renewedNanos > durationNanos;
  }

  /// Whether it has not been expired within the last period. The first message after a gap proves
  /// nothing: it may have waited in a socket buffer, or come from a controller that was paused too.
  public boolean isHeld(long nowNanos) {
    return !isExpired(nowNanos)
        && (resumedNanos == NEVER || nowNanos - resumedNanos > durationNanos);
  }
}
