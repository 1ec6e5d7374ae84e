package io.millrace.runtime;

import java.util.concurrent.TimeUnit;

/// Exponential backoff: the delay doubles with each retry, up to a maximum. It has no jitter, so it
/// draws no randomness. The caller counts the retries.
public record Backoff(long initialMs, long maxMs) {

  /// @param retries the number of earlier retries: 0 after the first failure
  public long delayMs(int retries) {
    int doublings = Math.clamp(retries, 0, Math.max(0, Long.numberOfLeadingZeros(initialMs) - 1));
    return Math.min(maxMs, initialMs << doublings);
  }

  public long delayNanos(int retries) {
    return TimeUnit.MILLISECONDS.toNanos(delayMs(retries));
  }
}
