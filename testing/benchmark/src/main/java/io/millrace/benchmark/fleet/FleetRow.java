package io.millrace.benchmark.fleet;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.ThreadCpu;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Measures CPU and latency at a fixed rate, latency at a lower one, and the highest rate with a
/// p99 below 10 ms. All runs of a broker share its cluster, topic and clients.
public final class FleetRow extends ClusterRow {
  public static final int RATE = 2_000;

  private static final int PACED_RATE = 1_000;
  private static final double LOW_RATE = 500;
  private static final RateSearch SEARCH = new RateSearch(10, 250, 10_000_000);

  private final boolean tls;
  private final boolean searches;
  private final LoadShape shape;
  private final Map<BrokerUnderTest, FleetLoad> loads = new HashMap<>();

  public FleetRow(boolean tls) {
    this(tls, LoadShape.FLEET);
  }

  FleetRow(boolean tls, LoadShape shape) {
    this(tls, true, shape);
  }

  private FleetRow(boolean tls, boolean searches, LoadShape shape) {
    this.tls = tls;
    this.searches = searches;
    this.shape = shape;
  }

  /// Measures only at a fixed rate, which leaves one of two cores idle.
  public static FleetRow paced() {
    return new FleetRow(false, false, LoadShape.FLEET);
  }

  private int rate() {
    return searches ? RATE : PACED_RATE;
  }

  public String title() {
    return "three nodes, %s: %s x 3 replicas; %s records/s unless stated"
        .formatted(
            tls ? "TLS on every connection" : "no TLS",
            shape.description(),
            Counts.grouped(rate()));
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker, String name) throws IOException {
    return tls ? TlsCluster.of(broker, name, NODES) : super.form(broker, name);
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    loads.put(trial.broker(), FleetLoad.connect(cluster(trial), shape, trial.row()));
  }

  @Override
  public Measurement warmUp(Trial trial) {
    Measurement run = atFixedRate(trial, trial.scale().seconds());
    return new Measurement(run.values(), run.foreign(), prepared(loads, trial).check());
  }

  @Override
  public Measurement run(Trial trial) {
    FleetLoad fleet = prepared(loads, trial);
    LoadRun load = fleet.generator();
    // In a full run, as long as the interval of Millrace's flushes.
    double seconds = 2 * trial.scale().seconds();
    Measurement fixed = atFixedRate(trial, seconds);
    if (!searches) {
      return new Measurement(
          fixed.values(),
          fixed.foreign(),
          fixed.checked() + "; " + fleet.check(),
          fixed.threadCosts());
    }
    Step low = note(trial, load.run(LOW_RATE, seconds / 2));
    RateSearch.Result found =
        load.search(
            SEARCH,
            fixed.value(Metric.P99_MS) < SEARCH.targetMs() ? 2 * RATE : RATE / 2.0,
            seconds,
            step -> note(trial, step));
    Map<Metric, Double> values = new HashMap<>(fixed.values());
    values.put(Metric.LOW_RATE_P99_MS, low.p99Ms());
    values.put(Metric.RATE_WITHIN_10_MS, found.rate());
    return new Measurement(
        values,
        fixed.foreign(),
        String.join("; ", fixed.checked(), found.description(), fleet.check()),
        fixed.threadCosts());
  }

  private Measurement atFixedRate(Trial trial, double seconds) {
    ClusterMeter meter = meterWithoutAllocation(cluster(trial));
    Step step = prepared(loads, trial).generator().run(rate(), seconds);
    Usage usage = meter.stop();
    note(trial, step);
    long records = Math.max(1, step.acknowledged());
    long bytes = records * shape.recordBytes();
    Map<Metric, Double> values = Trial.costs(usage, 0, bytes);
    values.put(Metric.CPU_MICROS_PER_RECORD, 1e6 * usage.brokerCpuSeconds() / records);
    ThreadCpu.Modes loops = usage.threads().loopSeconds();
    if (loops.kernel() > 0) {
      values.put(Metric.LOOP_USER_MICROS, 1e6 * loops.user() / records);
      values.put(Metric.LOOP_KERNEL_MICROS, 1e6 * loops.kernel() / records);
      values.put(Metric.LOOP_USER_TO_KERNEL, loops.user() / loops.kernel());
    }
    values.put(Metric.RECORDS_PER_SECOND, step.acknowledged() / step.seconds());
    values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
    values.put(Metric.IDLE_CORES, usage.idleCores());
    values.put(Metric.P50_MS, step.p50Ms());
    values.put(Metric.P99_MS, step.p99Ms());
    values.put(Metric.P999_MS, step.p999Ms());
    return new Measurement(
        values, usage.foreign(), step.description(), Trial.threadCosts(usage, bytes));
  }

  private Step note(Trial trial, Step step) {
    System.err.printf(
        "bench: %-13s %-9s %s%n", trial.row(), trial.broker().name(), step.description());
    return step;
  }

  @Override
  public void finish(Trial trial) throws IOException {
    try {
      if (loads.remove(trial.broker()) instanceof FleetLoad load) {
        load.close();
      }
    } finally {
      super.finish(trial);
    }
  }
}
