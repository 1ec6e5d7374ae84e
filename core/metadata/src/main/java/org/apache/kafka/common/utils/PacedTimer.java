package org.apache.kafka.common.utils;

import java.util.function.DoubleSupplier;

/// A timer of Kafka's whose time-outs last longer by a factor, which may change while it runs.
/// Lives in Kafka's package because the constructor is package-private.
public final class PacedTimer extends Timer {

  private final DoubleSupplier pace;

  /// @param pace 1 or more
  public PacedTimer(Time time, long timeoutMs, DoubleSupplier pace) {
    super(time, timeoutMs);
    this.pace = pace;
  }

  @Override
  public boolean isExpired() {
    return remainingMs() == 0;
  }

  @Override
  public long isExpiredBy() {
    return Math.max(0, elapsedMs() - lastsMs());
  }

  @Override
  public long remainingMs() {
    return Math.max(0, lastsMs() - elapsedMs());
  }

  /// The product of the longest ones is cut to what a long holds.
  private long lastsMs() {
    return (long) (timeoutMs() * pace.getAsDouble());
  }
}
