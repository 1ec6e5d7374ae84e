package io.millrace.benchmark.failover;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The longest pause in a Java share consumer's deliveries when the partition's leader is killed.
public final class QueueFailoverRow extends ClusterRow {
  private static final Duration CALM = Duration.ofSeconds(2);

  @Override
  public Measurement run(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    String name = "jobs-" + Uuid.randomUuid();
    try (Topology topology = new Topology(cluster.bootstrap(), name)) {
      topology.awaitNodes(NODES);
      int controller = topology.activeController();
      int leader = controller % NODES + 1;
      topology.createTopic(Map.of(0, List.of(leader, leader % NODES + 1, controller)));
      topology.awaitEach(
          "all replicas in sync", state -> state.leader() == leader && state.isr().size() == NODES);
      Measurement result = measure(cluster, name, leader);
      cluster.node(leader).start();
      topology.awaitEach("all replicas in sync", state -> state.isr().size() == NODES);
      return result;
    }
  }

  private static Measurement measure(BrokerCluster cluster, String name, int leader) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "group.id",
            name,
            "retry.backoff.ms",
            20,
            "retry.backoff.max.ms",
            100,
            "reconnect.backoff.ms",
            20,
            "reconnect.backoff.max.ms",
            100,
            "enable.metrics.push",
            false);
    AckBook produced = new AckBook(0, System.nanoTime());
    AckBook delivered = new AckBook(0, System.nanoTime());
    try (var _ = new SteadyProducer(cluster.bootstrap(), name, 0, produced);
        var worker =
            new KafkaShareConsumer<>(
                config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      worker.subscribe(List.of(name));
      consumeUntil(worker, delivered, () -> delivered.lastOffset() >= 0);
      delivered.forgetGaps();
      OtherWork otherWork = OtherWork.since(cluster.pids());
      long beforeKill = produced.lastOffset();
      CompletableFuture<Void> killed = CompletableFuture.runAsync(cluster.node(leader)::kill);
      consumeUntil(
          worker, delivered, () -> killed.isDone() && delivered.lastOffset() > beforeKill + 100);
      double gapMs = delivered.gapMs(System.nanoTime());
      BitSet numbers = delivered.acknowledged();
      int missing = numbers.nextClearBit(numbers.nextSetBit(0));
      if (missing < numbers.length()) {
        throw new LoadException("record " + missing + " was not delivered");
      }
      return new Measurement(
          Map.of(Metric.GAP_P50_MS, gapMs, Metric.GAP_MAX_MS, gapMs),
          otherWork.share(cluster.pids()),
          "%,d consecutive records delivered".formatted(numbers.cardinality()));
    }
  }

  /// Polls until the condition has held for [#CALM].
  private static void consumeUntil(
      ShareConsumer<byte[], byte[]> worker, AckBook delivered, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    for (long unmetNanos = startNanos; System.nanoTime() - unmetNanos < CALM.toNanos(); ) {
      for (var record : worker.poll(Duration.ofMillis(20))) {
        delivered.acknowledge(
            SteadyProducer.number(record.value()), record.offset(), System.nanoTime());
      }
      unmetNanos = condition.getAsBoolean() ? unmetNanos : System.nanoTime();
      if (unmetNanos - startNanos > SECONDS.toNanos(90)) {
        throw new LoadException("no deliveries for 90 s");
      }
    }
  }
}
