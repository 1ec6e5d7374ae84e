package io.millrace.benchmark.publish;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.PacedLoad;
import java.io.IOException;
import java.util.Optional;

/// Chooses the rates that one broker is offered. A run lasts until its backlog is read, so no rate
/// is more than twice one that the broker has delivered.
final class Rates {
  /// The rate counts until the last record is read, so a short run never delivers all of it.
  private static final double DELIVERED_SHARE = 0.8;

  private static final double BACKLOG_P99_MS = 1_000;
  private static final double IDLE_CORES = 0.4;
  private static final double FIRST_SHARE = 0.125;
  private static final double OVERLOAD = 1.5;
  private static final int MAX_DOUBLINGS = 5;

  private final PacedLoad load;
  private final double fullRate;
  private double delivered;

  Rates(PacedLoad load, double fullRate) {
    this.load = load;
    this.fullRate = fullRate;
    delivered = FIRST_SHARE * fullRate;
  }

  static boolean isCarried(double rate, double delivered, double p99Ms) {
    return delivered >= DELIVERED_SHARE * rate && p99Ms < BACKLOG_P99_MS;
  }

  /// Why `rate` cannot be the common one. JIT compilation counts as idle time, because a lower rate
  /// would not end it.
  ///
  /// @param cores 0 if none needs to be idle
  static Optional<String> objection(double rate, Measurement run, int cores) {
    if (!isCarried(rate, run.value(Metric.RECORDS_PER_SECOND), run.value(Metric.P99_MS))) {
      return Optional.of("the broker fell behind");
    }
    double broker = run.value(Metric.CPU_PERCENT) * (1 - run.value(Metric.JIT_PERCENT) / 100);
    double idle = cores - (broker + run.value(Metric.CLIENT_CPU_PERCENT)) / 100;
    return cores > 0 && idle < IDLE_CORES
        ? Optional.of("less than " + IDLE_CORES + " cores were idle")
        : Optional.empty();
  }

  /// Whether the last search for the highest rate came near this one.
  boolean reaches(double rate) {
    return delivered >= DELIVERED_SHARE * rate;
  }

  /// Approaches the full rate from below.
  Measurement warmUp(double seconds) throws IOException {
    return offer(Math.min(fullRate, 2 * delivered), seconds);
  }

  /// Raises the rate until the broker falls behind, and returns the run that delivered most.
  Measurement highest(double seconds) throws IOException {
    double rate = OVERLOAD * delivered;
    Measurement best = offer(rate, seconds);
    double foreign = best.foreign();
    for (int i = 0; i < MAX_DOUBLINGS && reaches(rate); i++) {
      rate = 2 * delivered;
      Measurement next = offer(rate, seconds);
      foreign = Math.max(foreign, next.foreign());
      best = delivered > best.value(Metric.RECORDS_PER_SECOND) ? next : best;
    }
    delivered = best.value(Metric.RECORDS_PER_SECOND);
    return best.withForeign(foreign);
  }

  Measurement measure(double rate, double seconds) throws IOException {
    return load.measure(rate, seconds);
  }

  private Measurement offer(double rate, double seconds) throws IOException {
    Measurement run = load.measure(rate, seconds);
    delivered = run.value(Metric.RECORDS_PER_SECOND);
    return run;
  }
}
