package io.millrace.benchmark.keyed;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.LoadRow;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Measures the CPU time of all brokers and the end-to-end latency under a [KeyedLoad].
public class KeyedRow extends ClusterRow implements LoadRow {
  private final KeyedLoad load;
  private final Map<BrokerUnderTest, KeyedClients> clients = new ConcurrentHashMap<>();

  public KeyedRow(KeyedLoad load) {
    this.load = load;
  }

  public String title() {
    return load.description();
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker, String name) throws IOException {
    return load.tls() ? TlsCluster.of(broker, name, NODES) : super.form(broker, name);
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    var started =
        new KeyedClients(
            cluster(trial), trial.row(), load, !trial.broker().name().equals(FloorBroker.NAME));
    clients.put(trial.broker(), started);
    started.awaitAssignment();
  }

  @Override
  public Load open(Trial trial) {
    return open(trial, load.rate());
  }

  final Load open(Trial trial, double rate) {
    KeyedClients running = prepared(clients, trial);
    return new Load() {
      @Override
      public Limit limit() {
        return Limit.seconds(2 * trial.scale().seconds());
      }

      @Override
      public Outcome run(Limit part) {
        return running.run(rate, part.time().toNanos() / 1e9);
      }

      @Override
      public Supplier<Usage> meter(Trial measured) {
        return meterWithoutAllocation(cluster(measured))::stop;
      }

      @Override
      public Measurement finish(Outcome outcome, Usage usage) {
        return running.measurement(outcome, usage).with(additionalValues(usage));
      }

      @Override
      public void close() {
        // The next run uses the same clients.
      }
    };
  }

  Map<Metric, Double> additionalValues(Usage usage) {
    return Map.of();
  }

  @Override
  public void finish(Trial trial) throws IOException {
    if (clients.remove(trial.broker()) instanceof KeyedClients running) {
      running.close();
    }
    super.finish(trial);
  }
}
