package io.millrace.peer;

/// How long an answer is waited for.
///
/// @param timeoutMs until the request is sent, and at least so long from then on
/// @param heldMs for how long the other node may wait with its answer, for want of news; negative
///   where nobody knows
/// @param longestMs where the link takes its time ([RoundTrip]), from the sending on; 0 where
///   `timeoutMs` counts from the beginning to the end, whatever the link takes
public record Patience(int timeoutMs, int heldMs, int longestMs) {

  private static final int UNKNOWN = -1;

  /// Congestion can multiply the round trip of a long link at once. Two Raft fetches that time out
  /// before the estimate has adapted would cause an election.
  private static final int SPIKE_FACTOR = 10;

  private static final long MAX_SPIKE_NANOS = 1_200_000_000L;

  /// From now to the answer, connecting included.
  public static Patience inAll(int timeoutMs) {
    return new Patience(timeoutMs, UNKNOWN, 0);
  }

  boolean beginsAnew() {
    return longestMs > 0;
  }

  /// From the sending on.
  long answerNanos(RoundTrip link) {
    long wanted = Math.max(0, heldMs) * 1_000_000L + link.longestNanos();
    if (heldMs > 0) {
      wanted = Math.max(wanted, fetchNanos(link));
    }
    return Math.max(timeoutMs * 1_000_000L, Math.min(wanted, longestMs * 1_000_000L));
  }

  /// A fetch waits at least as long as its connection does. Its retry would only queue behind it,
  /// and its late response would be discarded.
  private long fetchNanos(RoundTrip link) {
    long spike = Math.min(SPIKE_FACTOR * link.usualNanos(), MAX_SPIKE_NANOS);
    return Math.max(heldMs * 1_000_000L + spike, PeerConnection.SILENCE_NANOS);
  }
}
