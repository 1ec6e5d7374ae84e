package io.millrace.benchmark.busy;

import io.millrace.benchmark.hostile.Hostility;
import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// The kinds of [Neighbour], each with a topic of its own.
public final class Neighbours {
  /// Of paced readers. Both brokers do the same work then, and cores and disk have room left.
  public static final int READ_MEGABYTES_PER_SECOND = 300;

  public static final double UNPACED = Double.POSITIVE_INFINITY;
  private static final int PARTITIONS = 3;
  private static final int CONNECTIONS = 6;
  private static final Limit ROUND = Limit.seconds(0.5);

  private Neighbours() {}

  public static Neighbour cachedReaders(Trial run) throws IOException {
    return readers(run, fill(run, CONNECTIONS, run.scale().bulkBytes() / 4), UNPACED);
  }

  /// The topic is dropped from the page cache before each round.
  public static Neighbour diskReaders(Trial run) throws IOException {
    long bytes = run.scale().bulkBytes() / 4;
    Filled source = fill(run, PARTITIONS, bytes);
    BatchClients readers = run.own(source.readers(PARTITIONS));
    readers.lowerPriority();
    return new Neighbour(
        run,
        Metric.FETCHED_MEGABYTES_PER_SECOND,
        () -> {
          run.node().dropFromPageCache(source.topic().name());
          return readers.replay(UNPACED, Limit.of(bytes >> 20, 1)).bytes() / 1e6;
        });
  }

  /// The topic is dropped from the page cache once, and lasts for the run.
  public static Neighbour pacedDiskReaders(Trial run) throws IOException {
    Filled source = fill(run, PARTITIONS, run.scale().bulkBytes());
    run.node().dropFromPageCache(source.topic().name());
    return readers(run, source, READ_MEGABYTES_PER_SECOND);
  }

  public static Neighbour readers(Trial run, Filled source, double megabytesPerSecond)
      throws IOException {
    BatchClients readers = run.own(source.readers(source.topic().partitions()));
    readers.lowerPriority();
    return new Neighbour(
        run,
        Metric.FETCHED_MEGABYTES_PER_SECOND,
        () -> readers.replay(megabytesPerSecond, ROUND).bytes() / 1e6);
  }

  private static Filled fill(Trial run, int partitions, long bytes) throws IOException {
    Filled source = Filled.with(run.topic(partitions), bytes);
    run.settle();
    return source;
  }

  /// One connection with 100 MB/s.
  public static Neighbour pacedWriter(Trial run) throws IOException {
    var writer = run.own(BatchClients.connect(run.topic(PARTITIONS), Payload.BULK, 1, 0));
    double rate = 100e6 / Payload.BULK.valueBytes();
    return new Neighbour(
        run,
        Metric.MEGABYTES_PER_SECOND,
        () -> writer.produceAt(rate, ROUND).acknowledged().bytes() / 1e6);
  }

  /// They ignore throttle times.
  public static Neighbour unpacedWriters(Trial run) throws IOException {
    var writers =
        run.own(BatchClients.connect(run.topic(PARTITIONS), Payload.BULK, CONNECTIONS, 0));
    return new Neighbour(
        run, Metric.MEGABYTES_PER_SECOND, () -> writers.produce(5, ROUND).bytes() / 1e6);
  }

  /// A Java producer at the limit of its quota of 10 MB/s.
  public static Neighbour throttledProducer(Trial run) {
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy")),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10e6)));
    run.admin().get("the quota", it -> it.alterClientQuotas(List.of(quota)).all());
    var client =
        run.client().with("client.id", "greedy").with("acks", "1").withBatches(64 << 10, 5);
    var producer =
        run.own(new JavaProducers(client, run.topic(PARTITIONS), 1, 1_000, JavaProducers.BATCH));
    run.own(producer.start(JavaProducers.FULL_SPEED));
    return sampled(run, Metric.MEGABYTES_PER_SECOND, () -> producer.acknowledged.records() / 1e3);
  }

  /// 1,000 bad requests per second.
  public static Neighbour hostile(Trial run) throws IOException {
    String topic = run.topic(PARTITIONS).name();
    var clients =
        run.own(
            Hostility.against(
                run.node().address().getPort(), topic.hashCode(), 1_000, List.of(topic)));
    return sampled(run, Metric.REQUESTS_PER_SECOND, () -> clients.outcomes().sent());
  }

  private static Neighbour sampled(Trial run, Metric metric, DoubleSupplier total) {
    return new Neighbour(
        run,
        metric,
        () -> {
          double before = total.getAsDouble();
          Waits.sleep(ROUND.time());
          return total.getAsDouble() - before;
        });
  }

  /// Threads that spin. They share the broker's session and control group, so Linux gives each as
  /// much CPU as each thread of the broker. It counts as the client's.
  public static Neighbour.Start busyThreads(int count) {
    return run ->
        Stream.generate(() -> new Neighbour(run, null, () -> 0)).limit(count).toList().getLast();
  }
}
