package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;

/// Latency on a saturated machine is mostly the wait for a core. This adds it at a rate that the
/// broker can carry: the row's rate, halved until half a core is idle and no backlog grows.
public final class Unsaturated {
  private static final double IDLE_CORES = 0.5;
  private static final double BACKLOG_P99_MS = 1_000;
  private static final int MAX_HALVINGS = 8;

  /// If other programs take more of the machine, they are the reason that it is not idle.
  private static final double MAX_FOREIGN = 0.25;

  /// Measures at least the rate, the p99 and the idle cores.
  @FunctionalInterface
  public interface Probe {
    Measurement at(double rate) throws IOException;
  }

  private Unsaturated() {}

  /// Measures at `rate`, and only Kafka also at a lower one.
  public static Measurement forKafka(Trial run, double rate, Probe probe) throws IOException {
    return forKafka(run, rate, IDLE_CORES, probe);
  }

  /// For a load whose CPU time hardly falls with its rate: the machine need not become idle.
  public static Measurement withoutBacklogForKafka(Trial run, double rate, Probe probe)
      throws IOException {
    return forKafka(run, rate, 0, probe);
  }

  private static Measurement forKafka(Trial run, double rate, double idleCores, Probe probe)
      throws IOException {
    Measurement full = probe.at(rate);
    return run.isKafka() && !run.isColdKafka(full) ? add(full, rate, idleCores, probe) : full;
  }

  /// Adds nothing if no rate is carried.
  ///
  /// @param full measured at `rate`
  public static Measurement add(Measurement full, double rate, Probe probe) throws IOException {
    return add(full, rate, IDLE_CORES, probe);
  }

  static Measurement add(Measurement full, double rate, double idleCores, Probe probe)
      throws IOException {
    Measurement last = full;
    for (int halvings = 1; !isCarried(last, idleCores); halvings++) {
      if (halvings > MAX_HALVINGS || last.noisy(MAX_FOREIGN)) {
        return full.disturbedBy(last.foreign());
      }
      last = probe.at(rate / (1 << halvings));
    }
    return full.with(Metric.UNSATURATED_RECORDS_PER_SECOND, last.value(Metric.RECORDS_PER_SECOND))
        .with(Metric.UNSATURATED_P99_MS, last.value(Metric.P99_MS))
        .disturbedBy(last.foreign());
  }

  private static boolean isCarried(Measurement step, double idleCores) {
    return step.value(Metric.IDLE_CORES) >= idleCores && step.value(Metric.P99_MS) < BACKLOG_P99_MS;
  }
}
