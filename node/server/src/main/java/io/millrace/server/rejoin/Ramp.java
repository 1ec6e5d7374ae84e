package io.millrace.server.rejoin;

/// Releases a number of items in steps, which double while the broker keeps up. A schedule is the
/// minimum, so an overloaded broker has all items by the deadline. It is quadratic, because a new
/// process is slowest in its first seconds.
final class Ramp {
  /// Six steps release everything.
  private static final int FIRST_STEP_DIVISOR = 32;

  /// How the broker did during the last step.
  enum Load {
    /// It got no records, so further steps would show nothing.
    IDLE,
    KEEPS_UP,
    BEHIND
  }

  private final int total;
  private final long startNanos;
  private final long maxNanos;
  private int step;
  private int released;

  Ramp(int total, long startNanos, long maxNanos) {
    this.total = total;
    this.startNanos = startNanos;
    this.maxNanos = maxNanos;
    this.step = Math.ceilDiv(total, FIRST_STEP_DIVISOR);
  }

  /// @return how many more items to release
  int next(Load load, long nowNanos) {
    double elapsed = (double) Math.min(nowNanos - startNanos, maxNanos) / maxNanos;
    int scheduled = (int) (total * elapsed * elapsed);
    int earned =
        switch (load) {
          case IDLE -> total;
          case KEEPS_UP -> step;
          case BEHIND -> 0;
        };
    int before = released;
    released = Math.clamp(Math.max(scheduled, released + earned), before, total);
    step = load == Load.BEHIND ? Math.max(1, step / 2) : Math.min(total, 2 * step);
    return released - before;
  }
}
