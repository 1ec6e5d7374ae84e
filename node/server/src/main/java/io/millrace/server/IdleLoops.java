package io.millrace.server;

import io.millrace.management.metrics.Lookback;
import io.millrace.runtime.Clock;
import java.util.Map;

/// How much of their time the loops that serve connections had nothing to do, from their CPU time.
final class IdleLoops {

  private static final String LOOPS = "loop-";

  private final int loops;
  private final Clock clock;
  private final Lookback<Double> before;

  IdleLoops(Clock clock, int loops) {
    this.clock = clock;
    this.loops = loops;
    this.before = new Lookback<>(0.0, clock.nanos());
  }

  /// @param worked seconds by thread
  /// @return from 0 to 1
  double share(Map<String, Double> worked) {
    double seconds = 0;
    for (Map.Entry<String, Double> thread : worked.entrySet()) {
      seconds += thread.getKey().startsWith(LOOPS) ? thread.getValue() : 0;
    }
    long now = clock.nanos();
    Lookback.Mark<Double> base = before.ask(seconds, now);
    double busy = (seconds - base.value()) / (loops * base.secondsUntil(now));
    return Math.clamp(1 - busy, 0.0, 1.0);
  }
}
