package io.millrace.directories.health;

/// Keeps a condition active for a while after its last observation. Each relapse triples that time,
/// so an intermittent fault does not make leadership flap.
public final class HoldDown {
  private static final long SECOND = 1_000_000_000L;
  private static final long MIN_NANOS = 5 * SECOND;
  private static final long MAX_NANOS = 600 * SECOND;
  private static final long RELAPSE_NANOS = 600 * SECOND;

  private boolean active;
  private long holdNanos;
  private long observedNanos;

  public boolean isActive() {
    return active;
  }

  public void update(boolean observed, long nowNanos) {
    long quietNanos = nowNanos - observedNanos;
    if (observed && !active) {
      holdNanos =
          quietNanos < holdNanos + RELAPSE_NANOS
              ? Math.clamp(3 * holdNanos, MIN_NANOS, MAX_NANOS)
              : MIN_NANOS;
    }
    if (observed) {
      observedNanos = nowNanos;
    }
    active = observed || (active && quietNanos < holdNanos);
  }
}
