package io.millrace.network.request.memory;

/// Detects a client that holds memory and makes no progress. Sampled every second while other
/// connections wait for that memory.
public final class Pace {

  /// Allows for a few TCP retransmissions.
  public static final long RECEIVE_STALL_NANOS = 3_000_000_000L;

  /// Longer, because the kernel reports a reader's progress in large steps.
  private static final long SEND_STALL_NANOS = 10_000_000_000L;

  /// No connection counts as stalled until others have waited this long.
  private static final long GRACE_NANOS = 10_000_000_000L;

  /// Less than one TCP segment. A slow link delivers whole segments, so single bytes are no
  /// progress.
  private static final int MIN_PROGRESS_BYTES = 512;

  private long progressNanos;
  private long remainingBytes;
  private int completed;

  /// Records a sample at which the client has nothing to send or read.
  public void rest(long nowNanos) {
    progressNanos = nowNanos;
  }

  /// @param sinceNanos when others began to wait
  /// @param nowCompleted counts the client's completed requests and responses
  public boolean isStalled(
      long nowNanos, long sinceNanos, int nowCompleted, long missingBytes, long unreadBytes) {
    if (completed != nowCompleted
        || Math.abs(remainingBytes - missingBytes - unreadBytes) >= MIN_PROGRESS_BYTES) {
      completed = nowCompleted;
      remainingBytes = missingBytes + unreadBytes;
      progressNanos = nowNanos;
    }
    return nowNanos - sinceNanos >= GRACE_NANOS
        && nowNanos - progressNanos >= (unreadBytes > 0 ? SEND_STALL_NANOS : RECEIVE_STALL_NANOS);
  }
}
