package io.millrace.simulation.cluster;

import io.millrace.runtime.Clock;
import java.util.List;

/// How far the nodes' wall clocks were apart. A transaction's coordinator counts its timeout by
/// them, and the one that began it may have had another clock: by so much it may end later.
public final class WallClocks {

  /// A clock that is further off is wrong, and excuses no delay.
  private static final long MAX_SKEW_MS = 3_600_000;

  private final Clock right;
  private long aheadMs;
  private long behindMs;

  /// @param right one that never jumps
  public WallClocks(Clock right) {
    this.right = right;
  }

  public void look(List<SimulatedNode> nodes) {
    for (SimulatedNode node : nodes) {
      long offMs = node.machine().clock().wallMs() - right.wallMs();
      if (Math.abs(offMs) > MAX_SKEW_MS) {
        continue;
      }
      aheadMs = Math.max(aheadMs, offMs);
      behindMs = Math.max(behindMs, -offMs);
    }
  }

  public long apartNanos() {
    return (aheadMs + behindMs) * 1_000_000L;
  }
}
