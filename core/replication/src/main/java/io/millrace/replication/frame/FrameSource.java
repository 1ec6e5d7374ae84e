package io.millrace.replication.frame;

/// The leader replica behind a [LeaderSlot]. Called on the stream's loop; each call enters the
/// partition's guard once, and has no effect after the slot has ended.
public interface FrameSource {

  /// The follower has everything below `offset`.
  ///
  /// @param sentOffset the end of the batches that were sent to it
  /// @param logStartOffset the follower's
  /// @param sentBytes since the last call
  void acknowledge(long offset, long sentOffset, long logStartOffset, long sentBytes);

  /// Reads the next batches for a slot that is behind the log, or evicts it.
  void refill();

  /// The follower has left.
  void detach(Fallback reason);

  /// Finds the sources for one follower.
  @FunctionalInterface
  interface Lookup {
    /// Calls [LeaderSlot#attach], or [LeaderSlot#evict] to refuse.
    void join(Join join, LeaderSlot slot);
  }
}
