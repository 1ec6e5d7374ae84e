package io.millrace.benchmark.rolling;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.fleet.FleetLoad;
import io.millrace.benchmark.fleet.FleetRow;
import io.millrace.benchmark.keyed.KeyedClients;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures the worst second of a rolling restart, and the time until latency has settled.
///
/// A saturated machine would show only queueing. So the rate is limited by the number of cores, and
/// Kafka's is halved until half a core is idle. Builds of Millrace always get the same rate.
public final class RollingRestartRow extends ClusterRow {
  private static final int RATE_PER_CORE = 500;
  private static final double IDLE_CORES = 0.5;
  private static final int MAX_HALVINGS = 3;

  /// The clients, as in the row of that name.
  public enum Load {
    FLEET,
    PRODUCTION
  }

  private final Load kind;
  private final Map<BrokerUnderTest, SteadyLoad> loads = new HashMap<>();

  public RollingRestartRow(Load kind) {
    this.kind = kind;
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker, String name) throws IOException {
    return kind == Load.PRODUCTION ? TlsCluster.of(broker, name, NODES) : super.form(broker, name);
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    if (kind == Load.FLEET) {
      loads.put(trial.broker(), FleetLoad.connect(cluster(trial), LoadShape.FLEET, trial.row()));
    } else {
      var clients = new KeyedClients(cluster(trial), trial.row(), KeyedLoad.PRODUCTION, true);
      loads.put(trial.broker(), clients);
      clients.awaitAssignment();
    }
  }

  @Override
  public Measurement warmUp(Trial trial) {
    Usage usage = probe(trial, fullRate());
    return new Measurement(
        Map.of(Metric.JIT_PERCENT, usage.compilerPercent()), usage.foreign(), "");
  }

  @Override
  public Measurement run(Trial trial) {
    boolean isKafka = trial.broker().name().equals(KafkaBroker.NAME);
    int calmSeconds = (int) Math.ceil(2 * trial.scale().seconds());
    return new RestartRun(cluster(trial), prepared(loads, trial), calmSeconds)
        .measure(isKafka ? sustainableRate(trial) : fullRate());
  }

  private double fullRate() {
    return Math.min(
        kind == Load.FLEET ? FleetRow.RATE : KeyedLoad.PRODUCTION.rate(),
        RATE_PER_CORE * Runtime.getRuntime().availableProcessors());
  }

  /// JIT compilation counts as idle time: a lower rate would not end it.
  private double sustainableRate(Trial trial) {
    double rate = fullRate();
    for (int halvings = 0; halvings < MAX_HALVINGS; halvings++, rate /= 2) {
      Usage usage = probe(trial, rate);
      if (usage.idleCores() + usage.threads().compilerSeconds() / usage.seconds() >= IDLE_CORES) {
        break;
      }
    }
    return rate;
  }

  private Usage probe(Trial trial, double rate) {
    ClusterMeter meter = meterWithoutAllocation(cluster(trial));
    var seconds = new AtomicInteger();
    prepared(loads, trial)
        .runUntil(rate, _ -> seconds.incrementAndGet() >= trial.scale().seconds());
    return meter.stop();
  }

  @Override
  public void finish(Trial trial) throws IOException {
    try {
      if (loads.remove(trial.broker()) instanceof SteadyLoad load) {
        load.close();
      }
    } finally {
      super.finish(trial);
    }
  }
}
