package io.millrace.benchmark.keyed;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.LoadRow;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Map;

/// A keyed load over TLS. All brokers get the same rate, so that their CPU times compare.
///
/// Latency on a saturated machine is mostly the wait for a core. So the row also reports it at a
/// rate that leaves half a core idle, and halves a broker's rate to find one.
public final class ProductionRow extends KeyedRow {
  private static final double IDLE_CORES = 0.5;
  private static final int MAX_HALVINGS = 3;

  /// If other programs take more of the machine, they are the reason that it is not idle.
  private static final double MAX_FOREIGN = 0.25;

  /// One run at a given rate.
  interface Probe {
    Measurement at(double rate) throws IOException;
  }

  public ProductionRow() {
    super(KeyedLoad.PRODUCTION);
  }

  @Override
  public Measurement warmUp(Trial trial) throws IOException {
    return super.run(trial);
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    return withUnsaturatedLatency(
        KeyedLoad.PRODUCTION.rate(), rate -> LoadRow.measure(open(trial, rate), trial));
  }

  static Measurement withUnsaturatedLatency(double rate, Probe probe) throws IOException {
    Measurement full = probe.at(rate);
    Measurement last = full;
    for (int halvings = 1; last.value(Metric.IDLE_CORES) < IDLE_CORES; halvings++) {
      if (halvings > MAX_HALVINGS || last.noisy(MAX_FOREIGN)) {
        return full;
      }
      last = probe.at(rate / (1 << halvings));
    }
    return full.with(
        Map.of(
            Metric.UNSATURATED_RECORDS_PER_SECOND,
            last.value(Metric.RECORDS_PER_SECOND),
            Metric.UNSATURATED_P99_MS,
            last.value(Metric.P99_MS)));
  }
}
