package io.millrace.benchmark.keyed;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoublePredicate;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// The topic and clients of a [KeyedLoad]. They last for all runs on a cluster, because new
/// partitions and connections would restart JIT compilation.
public final class KeyedClients implements SteadyLoad {
  private final String topic;
  private final KeyedLoad load;
  private final KeyedProducers producers;
  private final List<ConsumerGroup> groups = new ArrayList<>();
  private final Recorder latencies = new Recorder(3);

  /// @param hasCoordinator false for the floor, whose consumers join no group
  public KeyedClients(BrokerCluster cluster, String topic, KeyedLoad load, boolean hasCoordinator) {
    this.topic = topic;
    this.load = load;
    // Each timeout closes a connection, and so costs a starting node another TLS handshake.
    Map<String, Object> admin = cluster.clientSettings();
    admin.put("request.timeout.ms", 5_000);
    try (var topology = new Topology(admin, topic)) {
      topology.awaitNodes(cluster.size());
      topology.createTopic(
          load.assignment(),
          Map.of("min.insync.replicas", Integer.toString(Math.min(2, load.replicas()))));
      topology.awaitEach("replicas in sync", state -> state.isr().size() == load.replicas());
      topology.awaitServing();
    }
    producers = new KeyedProducers(cluster, topic, load);
    for (int i = 0; i < load.groups(); i++) {
      Map<String, Object> settings = cluster.clientSettings();
      settings.put("auto.offset.reset", "earliest");
      if (hasCoordinator) {
        settings.put("group.id", topic + "-" + i);
      }
      groups.add(new ConsumerGroup(settings, topic, load, latencies));
    }
  }

  public void awaitAssignment() {
    groups.forEach(ConsumerGroup::awaitAssignment);
  }

  /// Sends for `seconds`, and waits until every group has read every record.
  Outcome run(double rate, double seconds) {
    long start = System.nanoTime();
    long count = Math.round(rate * seconds);
    Ledger acknowledged = producers.send(count, rate, () -> false);
    groups.forEach(group -> group.awaitAll(acknowledged));
    Histogram interval = new Histogram(3);
    interval.add(latencies.getIntervalHistogram());
    return new Outcome(count, (System.nanoTime() - start) / 1e9, interval);
  }

  @Override
  public String topic() {
    return topic;
  }

  /// The producers get a thread of their own, because they may block for more than a second.
  @Override
  public String runUntil(double rate, DoublePredicate isLast) {
    var hasEnded = new AtomicBoolean();
    CompletableFuture<Ledger> sent =
        CompletableFuture.supplyAsync(
            () -> producers.send(Math.round(rate * MAX_SECONDS), rate, hasEnded::get),
            Thread.ofPlatform().name("producers").daemon()::start);
    try {
      long dueNanos = System.nanoTime();
      Histogram second;
      do {
        dueNanos += TimeUnit.SECONDS.toNanos(1);
        Waits.sleep(Duration.ofNanos(dueNanos - System.nanoTime()));
        second = latencies.getIntervalHistogram();
      } while (!sent.isDone() && !isLast.test(p99Ms(second)));
    } finally {
      hasEnded.set(true);
    }
    Ledger acknowledged = sent.join();
    groups.forEach(group -> group.awaitAll(acknowledged));
    latencies.reset();
    return "%,d records read once by each group".formatted(acknowledged.records());
  }

  private static double p99Ms(Histogram nanos) {
    return nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(99) / 1e6;
  }

  Measurement measurement(Outcome outcome, Usage usage) {
    long bytes = outcome.requests() * load.recordBytes();
    Map<Metric, Double> values = Trial.costs(usage, 0, bytes);
    values.put(Metric.RECORDS_PER_SECOND, outcome.requests() / outcome.seconds());
    values.put(Metric.RECORDS_PER_REQUEST, producers.recordsPerRequest());
    values.put(Metric.RECORDS_PER_BATCH, producers.recordsPerBatch());
    values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
    values.put(Metric.IDLE_CORES, usage.idleCores());
    values.put(Metric.SWITCHES_PER_SECOND, usage.switches() / usage.seconds());
    values.put(Metric.P50_MS, outcome.millis(50));
    values.put(Metric.P99_MS, outcome.millis(99));
    values.put(Metric.P999_MS, outcome.millis(99.9));
    return new Measurement(
        values,
        usage.foreign(),
        "%,d records read once by each group".formatted(outcome.requests()),
        Trial.threadCosts(usage, bytes));
  }

  @Override
  public void close() {
    producers.close();
    groups.forEach(ConsumerGroup::close);
  }
}
