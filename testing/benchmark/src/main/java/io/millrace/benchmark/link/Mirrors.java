package io.millrace.benchmark.link;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.ProducerRecord;

/// The failover time, memory and recovery point of a mirror.
public final class Mirrors {
  private static final int FAILOVER_PARTITIONS = 1_000;
  private static final int TOPICS = 10;
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(5);

  private Mirrors() {}

  public static Runner exceptKafka(Runner runner) {
    return run ->
        run.isKafka()
            ? new Measurement(new EnumMap<>(Metric.class), 0, "Kafka has no links")
            : runner.run(run);
  }

  /// After the source was killed, on a mirror that has never run a failover.
  public static Measurement failover(Trial run) throws IOException {
    var pair = new ClusterPair(run, Duration.ZERO);
    Topic topic = pair.source.topic(FAILOVER_PARTITIONS);
    Filled filled = Filled.withOneEach(topic);
    pair.link(topic);
    String checked = pair.verify(filled);
    pair.source.node().kill();
    var producer =
        run.own(new JavaProducers(pair.mirror.client().withBatches(1024, 5), topic, 1, 8, 1));
    Meter meter = pair.meter();
    pair.links.apply(LinkOperations.FAILOVER, new LinkName(topic.name()));
    pair.links.await(topic.name(), ClusterPair.TIMEOUT, LinkStatus::writable);
    producer.send(JavaProducers.FULL_SPEED, Limit.requests(FAILOVER_PARTITIONS));
    Measurement measured = Figures.of(Metric.SECONDS).measure(meter.stop());
    pair.awaitRecords(topic, 2L * FAILOVER_PARTITIONS);
    return measured.noting(checked);
  }

  /// Beside the memory of the source before the link existed.
  public static Measurement memory(Trial run) throws IOException {
    var pair = new ClusterPair(run, Duration.ZERO);
    List<Filled> topics = new ArrayList<>();
    for (int i = 0; i < TOPICS; i++) {
      topics.add(Filled.withOneEach(pair.source.topic(run.scale().clusterPartitions() / TOPICS)));
    }
    double ordinary = settled(pair.source).rssMegabytes();
    pair.links.apply(LinkOperations.CREATE, LinkSpec.of(run.row(), "source", List.of()));
    pair.links.await(
        run.row(),
        ClusterPair.TIMEOUT,
        it -> it.topics().size() == TOPICS && Objects.equals(it.lag(), 0L));
    Measurement measured = Figures.of(Metric.RSS_MB).measure(settled(pair.mirror));
    for (Filled topic : topics) {
      pair.verify(topic);
    }
    return measured.with(Metric.ORDINARY_RSS_MB, ordinary).noting("every partition read back");
  }

  private static Usage settled(Trial node) {
    Meter meter = node.meter();
    Waits.sleepSeconds(node.scale().calmSeconds());
    return meter.stop();
  }

  /// Samples the `rpo_ms` that a link reports. The first half of the time is a warm-up.
  public static Measurement rpo(Trial run, boolean isTransactional) throws IOException {
    var pair = new ClusterPair(run, Copies.DISTANT);
    Topic topic = pair.source.topic(1);
    pair.link(topic);
    JavaClient client = topic.client().with("linger.ms", 0);
    var producer =
        run.own((isTransactional ? client.with("transactional.id", run.row()) : client).producer());
    if (isTransactional) {
      producer.initTransactions();
    }
    var samples = new Histogram(3);
    Meter meter = pair.meter();
    while (meter.seconds() < 2 * run.scale().seconds()) {
      if (isTransactional) {
        producer.beginTransaction();
      }
      Waits.await(producer.send(new ProducerRecord<>(topic.name(), new byte[8])), "a write failed");
      if (isTransactional) {
        producer.commitTransaction();
      }
      Waits.sleep(SAMPLE_INTERVAL);
      Long rpoMs = pair.links.status(topic.name()).getFirst().rpoMs();
      if (meter.seconds() > run.scale().seconds()) {
        samples.recordValue(Objects.requireNonNull(rpoMs, "the link reports no RPO"));
      }
    }
    pair.awaitRecords(topic, topic.endOffsets()[0]);
    return Figures.of()
        .measure(meter.stop())
        .with(Metric.RPO_P50_MS, samples.getValueAtPercentile(50))
        .noting(samples.getTotalCount() + " samples")
        .noting("atomicity: " + pair.links.status(topic.name()).getFirst().atomicity());
  }
}
