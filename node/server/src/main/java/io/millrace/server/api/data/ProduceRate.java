package io.millrace.server.api.data;

/// Tells whether a connection sends fewer than 20 Produce requests a second, apart from short
/// bursts. A faster client may be waiting for each response, so a delay would lower its throughput.
/// A leaky bucket that belongs to the connection's loop.
final class ProduceRate {
  private static final long INTERVAL_NANOS = 50_000_000;
  private static final long BURST_NANOS = 2 * INTERVAL_NANOS;

  /// Above the burst, so that a fast client's short pause does not change its class.
  private static final long CAPACITY_NANOS = 10 * INTERVAL_NANOS;

  private long emptyAtNanos;

  ProduceRate(long nowNanos) {
    emptyAtNanos = nowNanos;
  }

  /// Counts a request.
  ///
  /// @return whether the rate is low
  boolean onRequest(long nowNanos) {
    long levelNanos = Math.clamp(emptyAtNanos - nowNanos, 0, CAPACITY_NANOS);
    emptyAtNanos = nowNanos + levelNanos + INTERVAL_NANOS;
    return levelNanos <= BURST_NANOS;
  }
}
