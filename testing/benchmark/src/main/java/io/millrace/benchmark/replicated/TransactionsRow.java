package io.millrace.benchmark.replicated;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.util.Map;
import java.util.function.Supplier;

/// Transactions of Kafka's Java clients on three nodes. A request is one transaction, and its
/// latency is the duration of `commitTransaction`.
public final class TransactionsRow extends ClusterRow {
  private static final int PIPELINE_ORDERS_PER_SECOND_OF_SCALE = 100_000;

  public enum Kind {
    SMALL,
    PIPELINE
  }

  private final Kind kind;

  public TransactionsRow(Kind kind) {
    this.kind = kind;
  }

  @Override
  public Measurement run(Trial trial) {
    BrokerCluster cluster = cluster(trial);
    String output = createTopic(cluster, trial.row() + "-" + trial.number());
    double seconds = trial.scale().seconds();
    try (var orders = new TransactionalOrders(cluster.bootstrap(), output)) {
      if (kind == Kind.SMALL) {
        orders.commitSmall(trial.scale().warmSeconds());
        return measure(cluster, orders, () -> orders.commitSmall(seconds));
      }
      long count = (long) (seconds * PIPELINE_ORDERS_PER_SECOND_OF_SCALE);
      orders.fillInput(createTopic(cluster, output + "-input"), count);
      // The first transaction also finds the coordinators.
      orders.copyUntil(1);
      return measure(cluster, orders, () -> orders.copyUntil(count));
    }
  }

  private Measurement measure(
      BrokerCluster cluster, TransactionalOrders orders, Supplier<Outcome> load) {
    long before = orders.written();
    ClusterMeter meter = meter(cluster);
    Outcome outcome = load.get();
    Usage usage = meter.stop();
    orders.verifyOutput();

    Map<Metric, Double> values = Trial.costs(usage, outcome.requests(), 0);
    values.put(Metric.RECORDS_PER_SECOND, (orders.written() - before) / outcome.seconds());
    values.put(Metric.REQUESTS_PER_SECOND, outcome.requests() / outcome.seconds());
    values.put(Metric.P50_MS, outcome.millis(50));
    values.put(Metric.P99_MS, outcome.millis(99));
    return new Measurement(
        values, usage.foreign(), "%,d orders read back, each once".formatted(orders.written()));
  }

  private static String createTopic(BrokerCluster cluster, String name) {
    try (Topology topology = new Topology(cluster.bootstrap(), name)) {
      topology.awaitNodes(NODES);
      topology.createTopic(ReplicatedRow.replicas(TransactionalOrders.PARTITIONS));
      ReplicatedRow.awaitWhole(topology);
    }
    return name;
  }
}
