package io.millrace.benchmark.sizing;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Measures a [SizingLoad] at the utilization that `millrace size` plans for, because a busier node
/// handles more requests per wake-up. Short steps find the rate.
///
/// Consecutive rows share a cluster, whose warm-up takes far longer than a measurement.
public final class SizingRow implements Row {
  private static final double UTILIZATION = 0.6;
  private static final double FIRST_RATE = 3_000;
  private static final double MIN_RATE = 200;
  private static final int STEPS = 4;
  private static final int STEPS_WITH_WARM_UP = 45;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private record Shared(BrokerCluster cluster, boolean tls) {}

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
    if (shared.get(trial.broker()) instanceof Shared running) {
      if (running.tls == load.tls) {
        return measure(trial, running.cluster, STEPS);
      }
      running.cluster.close();
    }
    trial.broker().stop();
    BrokerCluster cluster =
        load.tls
            ? TlsCluster.of(trial.broker(), trial.row(), SizingLoad.NODES)
            : trial.broker().cluster(trial.row(), SizingLoad.NODES);
    shared.put(trial.broker(), new Shared(cluster, load.tls));
    cluster.begin();
    Map<String, Object> settings = cluster.clientSettings();
    settings.put("request.timeout.ms", 5_000);
    try (var topology = new Topology(settings, trial.row())) {
      topology.awaitNodes(cluster.size());
    }
    return measure(trial, cluster, STEPS_WITH_WARM_UP);
  }

  private Measurement measure(Trial trial, BrokerCluster cluster, int steps) throws IOException {
    boolean isQuick = trial.scale().equals(Scale.QUICK);
    try (var generator =
        new LoadRun(cluster.clientSettings(), load.shape(), trial.row() + "-", TIMEOUT)) {
      generator.createTopic(load.replicas, Map.of());
      generator.connect(LoadRun.defaultThreads());
      double rate = findRate(generator, cluster, isQuick ? 1 : steps);
      var meter = ClusterMeter.withoutAllocation(cluster.pids());
      Step step = generator.run(rate, isQuick ? 1 : 8);
      Usage usage = meter.stop();
      cluster.requireSound();
      if (!generator.verdict().passed()) {
        throw new IOException(generator.verdict().description());
      }
      Map<Metric, Double> values =
          Trial.costs(usage, step.acknowledged(), step.acknowledged() * load.shape().recordBytes());
      values.put(Metric.RECORDS_PER_SECOND, step.acknowledged() / usage.seconds());
      values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
      values.put(Metric.IDLE_CORES, usage.idleCores());
      values.put(Metric.P50_MS, step.p50Ms());
      values.put(Metric.P99_MS, step.p99Ms());
      values.put(Metric.P999_MS, step.p999Ms());
      return new Measurement(
          values,
          usage.foreign(),
          "%d %% utilization; %s"
              .formatted(Math.round(100 * utilization(usage)), step.description()));
    }
  }

  private static double findRate(LoadRun generator, BrokerCluster cluster, int steps) {
    double rate = FIRST_RATE;
    for (int i = 0; i < steps; i++) {
      var meter = ClusterMeter.withoutAllocation(cluster.pids());
      Step step = generator.run(rate, 1);
      double factor = Math.min(2, UTILIZATION / utilization(meter.stop()));
      // The meter includes the wait for the last records, so this uses the achieved rate.
      rate = Math.max(MIN_RATE, factor * step.acknowledged() / step.seconds());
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
      running.cluster.close();
    }
    shared.clear();
  }
}
