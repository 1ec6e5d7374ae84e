package io.millrace.replication.fetcher;

/// Makes the rebuild of empty replicas yield to clients, without a configured rate. Belongs to one
/// [ReplicaFetcher].
///
/// After each response, the fetcher pauses for as long as its appends took. A busy CPU or disk
/// makes appends slower, and so the pauses longer. Only the part of a response that has reduced the
/// lag causes a pause, so a copy ends under any load under which it would end unpaced.
final class RebuildPacer {

  /// While it paces, responses are small enough to keep the loop for about a millisecond.
  static final int RESPONSE_BYTES = 1 << 20;

  /// The resolution of timers. Shorter pauses add up.
  private static final long MIN_PAUSE_NANOS = 1_000_000;

  private static final long MAX_PAUSE_NANOS = 100_000_000;

  private long owedNanos;
  private boolean gained;
  private boolean pacing;

  /// @param copied the offsets that the append has added
  /// @param produced the offsets that the leader has committed since the previous append
  void onAppended(long appendNanos, long copied, long produced) {
    if (copied > produced) {
      owedNanos += (long) ((double) appendNanos * (copied - produced) / copied);
      gained = true;
    }
  }

  /// The pause before the next request; 0 for none.
  long onResponseRead() {
    pacing = gained;
    gained = false;
    if (owedNanos < MIN_PAUSE_NANOS) {
      return 0;
    }
    long pauseNanos = Math.min(owedNanos, MAX_PAUSE_NANOS);
    owedNanos = 0;
    return pauseNanos;
  }

  int maxResponseBytes() {
    return pacing ? RESPONSE_BYTES : Integer.MAX_VALUE;
  }
}
