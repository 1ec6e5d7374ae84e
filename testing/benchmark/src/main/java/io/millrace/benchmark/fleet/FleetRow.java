package io.millrace.benchmark.fleet;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.ThreadCpu;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Measures CPU and latency at a fixed rate, latency at a lower one, and the highest rate with a
/// p99 below 10 ms. All runs of a broker share its cluster, topic and clients.
public final class FleetRow extends ClusterRow {
  private static final double RATE = 2_000;
  private static final double LOW_RATE = 500;
  private static final RateSearch SEARCH = new RateSearch(10, 250, 10_000_000);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final boolean tls;
  private final LoadShape shape;
  private final Map<BrokerUnderTest, LoadRun> loads = new HashMap<>();

  public FleetRow(boolean tls) {
    this(tls, LoadShape.FLEET);
  }

  FleetRow(boolean tls, LoadShape shape) {
    this.tls = tls;
    this.shape = shape;
  }

  @Override
  public String name() {
    return tls ? "secure-fleet" : "fleet";
  }

  @Override
  public String title() {
    return "three nodes, %s: %s x 3 replicas; %s records/s unless stated"
        .formatted(
            tls ? "TLS on every connection" : "no TLS",
            shape.description(),
            Counts.grouped((long) RATE));
  }

  @Override
  public boolean hasFloor() {
    return true;
  }

  /// Waiting consumers repeat their fetches.
  @Override
  public boolean isIdleBetweenRuns() {
    return false;
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker) throws IOException {
    return tls ? TlsCluster.of(broker, name(), NODES) : super.form(broker);
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    Map<String, Object> settings = cluster(trial).clientSettings();
    // Each timeout closes a connection, and so costs a starting node another TLS handshake.
    settings.put("request.timeout.ms", 5_000);
    try (var topology = new Topology(settings, name())) {
      topology.awaitNodes(NODES);
    }
    var load = new LoadRun(cluster(trial).clientSettings(), shape, name() + "-", TIMEOUT);
    loads.put(trial.broker(), load);
    load.createTopic(NODES);
    load.connect(LoadRun.defaultThreads());
  }

  @Override
  public Measurement warmUp(Trial trial) {
    Measurement run = atFixedRate(trial, trial.scale().seconds());
    return new Measurement(run.values(), run.foreign(), check(trial));
  }

  @Override
  public Measurement run(Trial trial) {
    LoadRun load = prepared(loads, trial);
    // In a full run, as long as the interval of Millrace's flushes.
    double seconds = 2 * trial.scale().seconds();
    Measurement fixed = atFixedRate(trial, seconds);
    Step low = note(trial, load.run(LOW_RATE, seconds / 2));
    RateSearch.Result found =
        load.search(
            SEARCH,
            fixed.value(Metric.P99_MS) < SEARCH.targetMs() ? 2 * RATE : RATE / 2,
            seconds,
            step -> note(trial, step));
    Map<Metric, Double> values = new HashMap<>(fixed.values());
    values.put(Metric.LOW_RATE_P99_MS, low.p99Ms());
    values.put(Metric.RATE_WITHIN_10_MS, found.rate());
    return new Measurement(
        values,
        fixed.foreign(),
        String.join("; ", fixed.checked(), found.description(), check(trial)),
        fixed.threadCosts());
  }

  private Measurement atFixedRate(Trial trial, double seconds) {
    ClusterMeter meter = meterWithoutAllocation(cluster(trial));
    Step step = prepared(loads, trial).run(RATE, seconds);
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

  private String check(Trial trial) {
    Verdict verdict = prepared(loads, trial).verdict();
    if (!verdict.passed()) {
      throw new LoadException(verdict.description());
    }
    return verdict.description();
  }

  private Step note(Trial trial, Step step) {
    System.err.printf("bench: %-13s %-9s %s%n", name(), trial.broker().name(), step.description());
    return step;
  }

  @Override
  public void finish(Trial trial) throws IOException {
    try {
      if (loads.remove(trial.broker()) instanceof LoadRun load) {
        load.close();
      }
    } catch (CommandFailure e) {
      throw new LoadException(e.message(), e);
    } finally {
      super.finish(trial);
    }
  }
}
