package io.millrace.management.metrics;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers what a growing figure was one to two minutes ago, so that rates and quantiles tell of
/// the present. Nothing runs for it: whoever asks brings the figure of now, however often. A
/// monitor.
public final class Lookback<T> {

  private static final long STEP_NANOS = 60_000_000_000L;

  /// A figure at one moment.
  public record Mark<T>(T value, long nanos) {

    public double secondsUntil(long now) {
      return Math.max(1e-3, (now - nanos) / 1e9);
    }
  }

  private @Nullable Mark<T> older;
  private Mark<T> newer;

  /// @param first what the figure began with
  public Lookback(T first, long nowNanos) {
    newer = new Mark<>(first, nowNanos);
  }

  /// What to compare with the figure of now.
  public synchronized Mark<T> ask(T value, long nowNanos) {
    if (nowNanos - newer.nanos() >= STEP_NANOS) {
      older = newer;
      newer = new Mark<>(value, nowNanos);
    }
    return Objects.requireNonNullElse(older, newer);
  }
}
