package io.millrace.peer;

/// How long the other node takes to answer, its own delay and the link's together: smoothed, with
/// its variation, as TCP does it for its retransmissions (RFC 6298).
///
/// An answer that comes after its request was given up counts, too. A link that has become slow is
/// learned from nothing else.
///
/// Belongs to one loop.
public final class RoundTrip {

  /// A process that was frozen answers after minutes. That says little about its next answer.
  private static final long LONGEST_SAMPLE_NANOS = 5_000_000_000L;

  private long smoothedNanos = -1;
  private long variationNanos;

  /// An answer has come.
  ///
  /// @param tookNanos since the request was written
  /// @param heldNanos for how long the other node was allowed to wait with it, for want of news
  public void answered(long tookNanos, long heldNanos) {
    long sample = Math.min(tookNanos, LONGEST_SAMPLE_NANOS);
    if (sample >= heldNanos) {
      learn(sample - heldNanos);
    } else if (sample < smoothedNanos) {
      // There was news before the wait was over: the link takes no longer than that.
      learn(sample);
    }
  }

  private void learn(long sample) {
    if (smoothedNanos < 0) {
      smoothedNanos = sample;
      variationNanos = sample / 2;
    } else {
      variationNanos += (Math.abs(smoothedNanos - sample) - variationNanos) / 4;
      smoothedNanos += (sample - smoothedNanos) / 8;
    }
  }

  /// The usual time; 0 before the first answer.
  public long usualNanos() {
    return Math.max(0, smoothedNanos);
  }

  /// What an answer hardly ever takes longer than; 0 before the first one.
  public long longestNanos() {
    return usualNanos() + 4 * variationNanos;
  }
}
