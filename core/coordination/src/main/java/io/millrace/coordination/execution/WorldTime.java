package io.millrace.coordination.execution;

import io.millrace.runtime.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/// Kafka's view of the world's clock. Nothing here may sleep or wait.
///
/// Milliseconds follow the wall when it is set forward, but never go back: behind a wall that was
/// set back they go on steadily. A group's next assignment waits for a time that was computed from
/// the last one's (`canComputeNextTargetAssignment`), and would wait for the wall to come round
/// again. Until the process ends, its commits bear times as far ahead as the wall was.
public final class WorldTime implements Time {
  /// The most by which two clocks differ that still agree.
  private static final long TOLERANCE_MS = 60_000;

  private final Clock clock;

  /// How far the wall was ahead of the steady clock, at most, in milliseconds.
  private final AtomicLong ahead = new AtomicLong(Long.MIN_VALUE);

  /// The same before the clock's first comparison. That time may be wrong, so it is a lower bound
  /// only within the tolerance.
  private final AtomicLong unverifiedAhead = new AtomicLong(Long.MIN_VALUE);

  public WorldTime(Clock clock) {
    this.clock = clock;
  }

  private long steadyMs() {
    return Math.floorDiv(clock.nanos(), 1_000_000L);
  }

  @Override
  public long milliseconds() {
    long comparedMs = clock.comparedMs();
    long steady = steadyMs();
    if (comparedMs == Clock.UNVERIFIED) {
      return steady + updateUnverifiedAhead(clock.wallMs() - steady);
    }
    long now = withinTolerance(unverifiedAhead.get(), comparedMs - steady);
    long most = ahead.get();
    return steady + (now > most ? ahead.accumulateAndGet(now, Math::max) : most);
  }

  private long updateUnverifiedAhead(long now) {
    return unverifiedAhead.accumulateAndGet(now, WorldTime::withinTolerance);
  }

  private static long withinTolerance(long bound, long now) {
    return bound > now && bound - now <= TOLERANCE_MS ? bound : now;
  }

  @Override
  public long nanoseconds() {
    return clock.nanos();
  }

  @Override
  public void sleep(long ms) {
    throw new UnsupportedOperationException("a coordinator never sleeps");
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
    throw new UnsupportedOperationException("a coordinator never waits");
  }
}
