package io.millrace.replication.frame;

import java.util.function.DoubleSupplier;

/// Decides when a stream's next frame is due. Belongs to the stream's loop.
///
/// A loop with time to spare sends each change at once. A busy loop sends one frame per tick, and
/// more only if they are full. Later changes then wake no loop, and leave with the next tick. Ticks
/// are multiples of the node's clock, so all followers get a batch at the same time, and the
/// responses to clients leave together.
final class FrameTicks {
  /// A fifth of the latency budget of 10 ms.
  private static final long LONGEST_TICK_NANOS = 2_000_000;

  /// The loop's utilization from which the tick is 2 ms, 1 ms, 0.5 ms and 0.25 ms.
  private static final double[] THRESHOLDS = {0.7, 0.6, 0.5, 0.4};

  private final FrameQueue queue;
  private final DoubleSupplier utilization;
  private long nextTickNanos;
  private boolean waitsForTick;

  FrameTicks(FrameQueue queue, DoubleSupplier utilization, long nowNanos) {
    this.queue = queue;
    this.utilization = utilization;
    this.nextTickNanos = nowNanos;
  }

  /// @param least the urgency that needs a frame if this tick has had none
  boolean isDue(Urgency least, long nowNanos) {
    waitsForTick = nowNanos - nextTickNanos < 0;
    boolean due = queue.isDue(waitsForTick ? Urgency.IMMEDIATE : least);
    if (due) {
      nextTickNanos = tickAfter(nowNanos, utilization.getAsDouble());
    }
    return due;
  }

  private static long tickAfter(long nowNanos, double utilization) {
    for (int i = 0; i < THRESHOLDS.length; i++) {
      if (utilization >= THRESHOLDS[i]) {
        long tickNanos = LONGEST_TICK_NANOS >> i;
        return nowNanos + tickNanos - Math.floorMod(nowNanos, tickNanos);
      }
    }
    return nowNanos;
  }

  long nextPollNanos(long deadlineNanos) {
    return waitsForTick && nextTickNanos - deadlineNanos < 0 ? nextTickNanos : deadlineNanos;
  }
}
