package io.millrace.benchmark.load;

import java.time.Duration;

/// When a run stops sending: after so many requests or so long, whichever comes first.
public record Limit(long requests, Duration time) {
  public static Limit of(long requests, double seconds) {
    return new Limit(requests, Duration.ofNanos((long) (seconds * 1e9)));
  }

  public static Limit seconds(double seconds) {
    return of(Long.MAX_VALUE, seconds);
  }

  public static Limit requests(long requests) {
    return new Limit(requests, Duration.ofDays(1));
  }

  /// The requests that are due within this limit.
  long requestsAt(double rate) {
    return Math.min(requests, Math.round(rate * time.toNanos() / 1e9));
  }
}
