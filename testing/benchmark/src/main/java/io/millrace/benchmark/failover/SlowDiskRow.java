package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// The write latency on a healthy disk, while the node's other disk is slow and has the only copy.
public final class SlowDiskRow extends ClusterRow {
  private static final String TOPIC = "disks";
  private static final Duration DELAY = Duration.ofMillis(100);
  private static final long INTERVAL_NANOS = 4_000_000;
  private static final int RECORDS = 1_000;

  @Override
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    return new FaultyDisk(make).install(make.cluster(name, 1, "log.dirs=${logs},${logs}-slow\n"));
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    try (var topology = new Topology(cluster(trial).bootstrap(), TOPIC)) {
      topology.awaitNodes(1);
      topology.createTopic(Map.of(0, List.of(1), 1, List.of(1)));
      topology.awaitEach("leaders", state -> state.leader() > 0);
    }
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    Path slow = Path.of(cluster.node(1).logDirectory() + "-slow");
    int healthy = Files.exists(slow.resolve(TOPIC + "-0")) ? 1 : 0;
    var disk = new FaultyDisk(trial.broker());
    var book = new AckBook(1 - healthy, System.nanoTime());
    OtherWork otherWork = OtherWork.since(cluster.pids());
    try (var _ = new SteadyProducer(cluster.bootstrap(), TOPIC, 1 - healthy, book);
        var producer = JavaClient.of(cluster.bootstrap()).with("linger.ms", "0").producer()) {
      write(producer, healthy);
      disk.inject("none", DELAY, slow); // Both phases pay for the library's checks.
      double calmMs = p99Ms(producer, healthy);
      disk.inject("all", DELAY, slow);
      Waits.sleep(Duration.ofSeconds(1));
      long before = book.lastOffset();
      double besideMs = p99Ms(producer, healthy);
      return new Measurement(
          Map.of(Metric.P99_MS, besideMs, Metric.CALM_P99_MS, calmMs),
          otherWork.share(cluster.pids()),
          book.lastOffset() - before + " records acknowledged on the slow disk meanwhile");
    } finally {
      disk.repair();
    }
  }

  /// Measures from the time at which each record is due.
  private static double p99Ms(KafkaProducer<byte[], byte[]> producer, int partition) {
    long[] latencies = new long[RECORDS];
    long due = System.nanoTime();
    for (int i = 0; i < RECORDS; i++, due += INTERVAL_NANOS) {
      LockSupport.parkNanos(due - System.nanoTime());
      write(producer, partition);
      latencies[i] = System.nanoTime() - due;
    }
    Arrays.sort(latencies);
    return latencies[RECORDS * 99 / 100] / 1e6;
  }

  private static void write(KafkaProducer<byte[], byte[]> producer, int partition) {
    Waits.await(
        producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[100])),
        "a write to the healthy disk has failed");
  }
}
