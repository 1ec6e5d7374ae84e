package io.millrace.replication.frame;

/// Decides when a stream's next frame is due. Belongs to the stream's loop.
///
/// A stream is *busy* if it had at least one deferrable batch per tick in the last window. Such
/// batches then wake no loop, and leave with the next tick or with an earlier frame. Ticks are
/// multiples of the node's clock, so all followers get a batch at the same time, and the responses
/// to clients leave together.
final class FrameTicks {
  /// A fifth of the latency budget of 10 ms.
  private static final long TICK_NANOS = 2_000_000;

  private static final long WINDOW_NANOS = 50 * TICK_NANOS;

  private final FrameQueue queue;
  private long windowStartNanos;
  private long nextTickNanos;
  private boolean busy;

  FrameTicks(FrameQueue queue, long nowNanos) {
    this.queue = queue;
    this.windowStartNanos = nowNanos;
    this.nextTickNanos = nowNanos;
  }

  /// @param least the urgency that needs a frame at a tick, or if the stream is not busy
  boolean isDue(Urgency least, long nowNanos) {
    if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
      busy = queue.takeDeferrableBatches() * TICK_NANOS >= nowNanos - windowStartNanos;
      windowStartNanos = nowNanos;
    }
    if (!busy) {
      return queue.isDue(least);
    }
    if (nowNanos - nextTickNanos >= 0) {
      nextTickNanos = nowNanos + TICK_NANOS - Math.floorMod(nowNanos, TICK_NANOS);
      if (queue.isDue(least)) {
        return true;
      }
    }
    return queue.isDue(Urgency.IMMEDIATE);
  }

  long nextPollNanos(long deadlineNanos) {
    return busy && nextTickNanos - deadlineNanos < 0 ? nextTickNanos : deadlineNanos;
  }
}
