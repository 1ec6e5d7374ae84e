package io.millrace.benchmark.publish;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.PacedLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Chooses the rates that one broker is offered. A run lasts until its backlog is read, so no rate
/// after the first is more than twice one that the broker has delivered.
final class Rates {
  /// The rate counts until the last record is read, so a short run never delivers all of it.
  static final double DELIVERED_SHARE = 0.8;

  private static final double BACKLOG_P99_MS = 1_000;

  /// Leaves room for the differences between the search's run and those that count.
  private static final int MAX_SEARCH_P99_MS = 500;

  private static final double IDLE_CORES = 0.4;
  private static final double FIRST_SHARE = 0.25;
  private static final double MIN_GAIN = 1.2;
  private static final int MAX_DOUBLINGS = 6;

  private final PacedLoad load;
  private final double fullRate;

  /// The highest rate that any run has delivered.
  private double delivered;

  Rates(PacedLoad load, double fullRate) {
    this.load = load;
    this.fullRate = fullRate;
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
    if (run.value(Metric.P99_MS) > MAX_SEARCH_P99_MS) {
      return Optional.of("its p99 exceeded " + MAX_SEARCH_P99_MS + " ms");
    }
    double broker = run.value(Metric.CPU_PERCENT) * (1 - run.value(Metric.JIT_PERCENT) / 100);
    double others = run.value(Metric.CLIENT_CPU_PERCENT) + run.value(Metric.WAITING_CPU_PERCENT);
    double idle = cores - (broker + others) / 100;
    return cores > 0 && idle < IDLE_CORES
        ? Optional.of("less than " + IDLE_CORES + " cores were idle")
        : Optional.empty();
  }

  double capacity() {
    return delivered;
  }

  /// Approaches the full rate from below.
  Measurement warmUp(double seconds) throws IOException {
    return offer(Math.min(fullRate, nextRate()), seconds);
  }

  /// Doubles the offered rate while that raises the delivered one, and returns the run that
  /// delivered most. A high latency alone does not end the search.
  Measurement highest(double seconds) throws IOException {
    List<Measurement> runs = new ArrayList<>();
    double before;
    do {
      before = delivered;
      runs.add(offer(nextRate(), seconds));
    } while (delivered > MIN_GAIN * before && runs.size() < MAX_DOUBLINGS);
    return Collections.max(
            runs, Comparator.comparingDouble(it -> it.value(Metric.RECORDS_PER_SECOND)))
        .withForeign(runs.stream().mapToDouble(Measurement::foreign).max().orElseThrow());
  }

  Measurement measure(double rate, double seconds) throws IOException {
    return load.measure(rate, seconds);
  }

  private double nextRate() {
    return delivered == 0 ? FIRST_SHARE * fullRate : 2 * delivered;
  }

  private Measurement offer(double rate, double seconds) throws IOException {
    Measurement run = load.measure(rate, seconds);
    delivered = Math.max(delivered, run.value(Metric.RECORDS_PER_SECOND));
    return run;
  }
}
