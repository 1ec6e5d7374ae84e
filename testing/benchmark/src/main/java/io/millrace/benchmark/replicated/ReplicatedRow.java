package io.millrace.benchmark.replicated;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.LoadRow;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/// One Java producer with `acks=all` and a topic of six partitions on three nodes: what all brokers
/// spend together, and how long records take to a consumer.
public final class ReplicatedRow extends ClusterRow implements LoadRow {
  static final int PARTITIONS = 6;
  private static final int DIGITS = 3;
  private static final double NANOS_PER_SECOND = 1e9;

  /// As fast as the brokers take it; and slow enough that they have time.
  public enum Pace {
    BULK(0, 5),
    LATENCY(2_000, 0);

    private final double perSecond;
    private final int lingerMs;

    Pace(double perSecond, int lingerMs) {
      this.perSecond = perSecond;
      this.lingerMs = lingerMs;
    }
  }

  private final Pace pace;

  public ReplicatedRow(Pace pace) {
    this.pace = pace;
  }

  @Override
  public Load open(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    cluster.settle();
    String topic = trial.row() + "-" + trial.number();
    try (Topology topology = new Topology(cluster.bootstrap(), topic)) {
      topology.awaitNodes(NODES);
      topology.createTopic(replicas());
      awaitWhole(topology);
    }
    return pace == Pace.BULK
        ? new Bulk(cluster, topic, trial.scale())
        : new Paced(cluster, topic, trial.scale());
  }

  /// Until every partition is led and has all its replicas in sync.
  static void awaitWhole(Topology topology) {
    topology.awaitEach(
        "replicas in sync", state -> state.leader() > 0 && state.isr().size() == NODES);
    topology.awaitServing();
  }

  static Map<Integer, List<Integer>> replicas() {
    return replicas(PARTITIONS);
  }

  static Map<Integer, List<Integer>> replicas(int partitions) {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      int first = i % NODES;
      replicas.put(i, List.of(first + 1, (first + 1) % NODES + 1, (first + 2) % NODES + 1));
    }
    return replicas;
  }

  static void readBack(BrokerCluster cluster, String topic, Ledger acknowledged, Ledger read) {
    try (TailConsumer consumer =
        new TailConsumer(cluster.bootstrap(), topic, read, new Histogram(DIGITS))) {
      consumer.awaitAll(acknowledged.records());
    }
    acknowledged.mustEqual(read);
  }

  static String checked(Ledger read) {
    return "%,d records read back".formatted(read.records());
  }

  /// The producer of one run. A request of its limits is one record.
  private abstract class Producing implements Load {
    final BrokerCluster cluster;
    final String topic;
    final Ledger acknowledged = new Ledger(PARTITIONS);
    final Ledger read = new Ledger(PARTITIONS);
    final Flow flow;
    private final Scale scale;

    Producing(BrokerCluster cluster, String topic, Scale scale) {
      this.cluster = cluster;
      this.topic = topic;
      this.scale = scale;
      this.flow = new Flow(cluster.bootstrap(), topic, acknowledged, pace.lingerMs);
    }

    /// @return how many records were acknowledged
    abstract long send(double seconds, long mostRecords);

    /// Checks that all acknowledged records arrive.
    ///
    /// @return this load's figures
    abstract Map<Metric, Double> judge(long records, Usage usage);

    @Override
    public Limit limit() {
      return new Limit(
          scale.bulkBytes() / Flow.RECORD_BYTES, Limit.seconds(scale.seconds()).time());
    }

    @Override
    public Outcome run(Limit limit) {
      long began = System.nanoTime();
      long records = send(limit.time().toNanos() / NANOS_PER_SECOND, limit.requests());
      return new Outcome(records, (System.nanoTime() - began) / NANOS_PER_SECOND, new Histogram(1));
    }

    @Override
    public Supplier<Usage> meter(Trial trial) {
      return ReplicatedRow.this.meter(cluster)::stop;
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) {
      Map<Metric, Double> values = judge(outcome.requests(), usage);
      try (Topology topology = new Topology(cluster.bootstrap(), topic)) {
        topology.deleteTopic();
      }
      return new Measurement(
          values,
          usage.foreign(),
          checked(read),
          Trial.threadCosts(usage, outcome.requests() * Flow.RECORD_BYTES));
    }

    @Override
    public void close() {
      flow.close();
    }
  }

  private final class Bulk extends Producing {
    Bulk(BrokerCluster cluster, String topic, Scale scale) {
      super(cluster, topic, scale);
    }

    @Override
    long send(double seconds, long mostRecords) {
      return flow.pour(seconds, mostRecords);
    }

    @Override
    Map<Metric, Double> judge(long records, Usage usage) {
      readBack(cluster, topic, acknowledged, read);
      long bytes = records * Flow.RECORD_BYTES;
      Map<Metric, Double> values = Trial.costs(usage, 0, bytes);
      values.put(Metric.MEGABYTES_PER_SECOND, bytes / 1e6 / usage.seconds());
      return values;
    }
  }

  private final class Paced extends Producing {
    private final Histogram ages = new Histogram(DIGITS);
    private final TailConsumer consumer;

    Paced(BrokerCluster cluster, String topic, Scale scale) {
      super(cluster, topic, scale);
      this.consumer = new TailConsumer(cluster.bootstrap(), topic, read, new Histogram(DIGITS));
    }

    @Override
    long send(double seconds, long mostRecords) {
      return flow.drip(seconds, pace.perSecond);
    }

    @Override
    public Supplier<Usage> meter(Trial trial) {
      consumer.note(ages);
      return super.meter(trial);
    }

    @Override
    Map<Metric, Double> judge(long records, Usage usage) {
      consumer.awaitAll(acknowledged.records());
      acknowledged.mustEqual(read);
      Outcome arrivals = new Outcome(records, usage.seconds(), ages);
      Map<Metric, Double> values = Trial.costs(usage, records, records * Flow.RECORD_BYTES);
      values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
      values.put(Metric.P50_MS, arrivals.millis(50));
      values.put(Metric.P90_MS, arrivals.millis(90));
      values.put(Metric.P99_MS, arrivals.millis(99));
      values.put(Metric.P999_MS, arrivals.millis(99.9));
      return values;
    }

    @Override
    public void close() {
      consumer.close();
      super.close();
    }
  }
}
