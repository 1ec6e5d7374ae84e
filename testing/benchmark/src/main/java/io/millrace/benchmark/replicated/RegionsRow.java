package io.millrace.benchmark.replicated;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.DelayedLinks;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.HdrHistogram.Histogram;

/// One partition on three brokers that are 120 ms apart: the throughput and the latency of
/// `acks=all`.
public final class RegionsRow extends ClusterRow {
  private static final Duration ROUND_TRIP = Duration.ofMillis(120);

  /// An idempotent producer has five batches in flight, so one alone would be the bottleneck.
  private static final int PRODUCERS = 4;

  private static final int BATCH_BYTES = 1_000_000;
  private static final int BUFFER_BYTES = 6 * BATCH_BYTES;

  /// Fewer than five per two round trips, so that no record waits in the producer.
  private static final int RECORDS_PER_SECOND = 19;

  private final Map<BrokerUnderTest, DelayedLinks> links = new ConcurrentHashMap<>();

  @Override
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    BrokerCluster cluster = super.form(make, name);
    links.put(make, new DelayedLinks(cluster, ROUND_TRIP));
    return cluster;
  }

  @Override
  public Measurement run(Trial trial) {
    BrokerCluster cluster = cluster(trial);
    String topic = trial.row() + "-" + trial.number();
    try (Topology topology = new Topology(cluster.bootstrap(), topic)) {
      topology.awaitNodes(NODES);
      topology.createTopic(ReplicatedRow.replicas(1));
      ReplicatedRow.awaitWhole(topology);
      Ledger acknowledged = new Ledger(1);
      Map<Metric, Double> values = new EnumMap<>(Metric.class);
      ClusterMeter meter = meter(cluster);
      values.put(Metric.MEGABYTES_PER_SECOND, megabytesPerSecond(trial, topic, acknowledged));
      double medianMs = medianLatencyMs(trial, topic, acknowledged);
      values.put(Metric.P50_MS, medianMs);
      values.put(Metric.P50_ROUND_TRIPS, medianMs / ROUND_TRIP.toMillis());
      Usage usage = meter.stop();
      Ledger read = new Ledger(1);
      ReplicatedRow.readBack(cluster, topic, acknowledged, read);
      topology.deleteTopic();
      return new Measurement(values, usage.foreign(), ReplicatedRow.checked(read));
    }
  }

  private double megabytesPerSecond(Trial trial, String topic, Ledger acknowledged) {
    List<Flow> flows = new ArrayList<>();
    try (var threads = Executors.newFixedThreadPool(PRODUCERS)) {
      for (int i = 0; i < PRODUCERS; i++) {
        flows.add(
            new Flow(
                cluster(trial).bootstrap(), topic, acknowledged, 100, BATCH_BYTES, BUFFER_BYTES));
        flows.getLast().drip(1, 1); // connects before the measurement
      }
      long start = System.nanoTime();
      double seconds = trial.scale().seconds();
      List<CompletableFuture<Long>> sent =
          flows.stream()
              .map(flow ->
                  CompletableFuture.supplyAsync(() -> flow.pour(seconds, Long.MAX_VALUE), threads))
              .toList();
      long records = sent.stream().mapToLong(CompletableFuture::join).sum();
      return Trial.megabytes(records * Flow.RECORD_BYTES) / ((System.nanoTime() - start) / 1e9);
    } catch (CompletionException e) {
      throw new LoadException("a producer failed", e);
    } finally {
      flows.forEach(Flow::close);
    }
  }

  private double medianLatencyMs(Trial trial, String topic, Ledger acknowledged) {
    try (Flow flow = new Flow(cluster(trial).bootstrap(), topic, acknowledged, 0)) {
      flow.drip(trial.scale().warmSeconds(), RECORDS_PER_SECOND);
      Histogram latencies = new Histogram(3);
      flow.recordAckLatencies(latencies);
      flow.drip(trial.scale().seconds(), RECORDS_PER_SECOND);
      return latencies.getValueAtPercentile(50) / 1e6;
    }
  }

  @Override
  public void finish(Trial trial) throws IOException {
    try (var _ = links.remove(trial.broker())) {
      super.finish(trial);
    }
  }
}
