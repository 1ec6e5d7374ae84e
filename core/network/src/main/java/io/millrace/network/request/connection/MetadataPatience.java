package io.millrace.network.request.connection;

/// How long requests may wait for metadata ([Pause#METADATA]). Belongs to a connection's loop.
///
/// A request waits for [#MOST_NANOS] at most. After a wait in vain, no request waits for
/// [#RESPITE_NANOS]: a client that asks the wrong broker pays once.
final class MetadataPatience {

  /// A Java client that is refused waits for `retry.backoff.ms`, 100 by default.
  static final long MOST_NANOS = 100_000_000L;

  static final long RESPITE_NANOS = 1_000_000_000L;

  private boolean waiting;
  private long sinceNanos;
  private boolean failed;
  private long failedNanos;

  /// Whether the request that is being handled may wait, or wait on.
  boolean allows(long nowNanos) {
    if (failed && nowNanos - failedNanos < RESPITE_NANOS) {
      return false;
    }
    failed = false;
    if (!waiting) {
      waiting = true;
      sinceNanos = nowNanos;
    }
    if (nowNanos - sinceNanos >= MOST_NANOS) {
      failed = true;
      failedNanos = nowNanos;
      return false;
    }
    return true;
  }

  /// The next wait begins anew.
  void reset() {
    waiting = false;
  }
}
