package io.millrace.benchmark.sizing;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.fleet.FleetLoad;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Measures a [SizingLoad] at the utilization that `millrace size` plans for, because a busier node
/// handles more requests per wake-up. Short steps find the rate.
///
/// Consecutive rows share a cluster, whose warm-up takes far longer than a measurement.
public final class SizingRow implements Runner {
  private static final double UTILIZATION = 0.6;
  private static final double FIRST_RATE = 3_000;
  private static final double MIN_RATE = 200;
  private static final int STEPS = 4;
  private static final int STEPS_WITH_WARM_UP = 45;

  private record Shared(Trial nodes, boolean tls) {}

  private final SizingLoad load;
  private final Map<BrokerUnderTest, Shared> shared;

  private SizingRow(SizingLoad load, Map<BrokerUnderTest, Shared> shared) {
    this.load = load;
    this.shared = shared;
  }

  /// These must be the last rows of a comparison, since their cluster runs until its end.
  public static Stream<RowSpec> all() {
    Map<BrokerUnderTest, Shared> shared = new HashMap<>();
    return Stream.of(SizingLoad.values())
        .map(load ->
            RowSpec.row(load.rowName(), new SizingRow(load, shared), RowSpec.Trait.NO_WARM_UP)
                .titled(load.title())
                .withMaxRuns(1));
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    if (shared.get(trial.product()) instanceof Shared running) {
      if (running.tls == load.tls) {
        return measure(trial, running.nodes.cluster(), STEPS);
      }
      running.nodes.close();
    }
    var nodes = new Trial(trial.row(), trial.product(), trial.scale());
    shared.put(trial.product(), new Shared(nodes, load.tls));
    return measure(
        trial, nodes.start(load.tls ? Nodes.TLS : Nodes.THREE).cluster(), STEPS_WITH_WARM_UP);
  }

  private Measurement measure(Trial trial, BrokerCluster cluster, int steps) throws IOException {
    boolean isQuick = trial.scale().equals(Scale.QUICK);
    trial.use(cluster);
    var fleet = new FleetLoad(trial, load.shape(), load.replicas);
    double rate = findRate(fleet, trial, isQuick ? 1 : steps);
    Meter meter = trial.meter();
    Outcome done = fleet.send(rate, isQuick ? 1 : 8);
    Usage usage = meter.stop();
    cluster.requireSound();
    return Figures.APPLICATION
        .and(Metric.CPU_MICROS_PER_REQUEST, Metric.SWITCHES_PER_REQUEST, Metric.SWITCHES_PER_SECOND)
        .measure(usage, done)
        .noting(Math.round(100 * utilization(usage)) + " % utilization")
        .noting(fleet.check());
  }

  private static double findRate(FleetLoad fleet, Trial trial, int steps) {
    double rate = FIRST_RATE;
    for (int i = 0; i < steps; i++) {
      Meter meter = trial.meter();
      Outcome step = fleet.send(rate, 1);
      double factor = Math.min(2, UTILIZATION / utilization(meter.stop()));
      // The meter includes the wait for the last records, so this uses the achieved rate.
      rate = Math.max(MIN_RATE, factor * step.records() / step.seconds());
    }
    return rate;
  }

  /// The brokers' share of the CPU that the generator leaves. Compilation counts as idle time.
  private static double utilization(Usage usage) {
    double work = usage.brokerCpuSeconds() - usage.threads().compilerSeconds();
    double available = usage.brokerCpuSeconds() + usage.idleCores() * usage.seconds();
    return work <= 0 ? 0 : work / available;
  }

  @Override
  public void afterAll() throws IOException {
    for (Shared running : shared.values()) {
      running.nodes.close();
    }
    shared.clear();
  }
}
