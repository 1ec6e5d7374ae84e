package io.millrace.runtime;

/// An event loop's load in the last complete window of ten seconds.
///
/// @param busy the fraction of the time in which it did not wait for work
/// @param longestTurnMs the longest time between two polls of its sockets
public record LoopLoad(double busy, long longestTurnMs) {
  public static final LoopLoad IDLE = new LoopLoad(0, 0);

  /// Whether requests queue. A stall of an otherwise idle loop is not caused by load.
  public boolean isSaturated() {
    return busy >= 0.85 || (busy >= 0.5 && longestTurnMs >= 500);
  }
}
