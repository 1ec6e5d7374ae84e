package io.millrace.benchmark.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Workers on one partition of a new single node. Each run uses new groups.
public final class QueueRow extends ClusterRow {
  private static final int RECORD_BYTES = 100;
  private static final int MAX_GROUP_SIZE = 200;

  /// What the workers do.
  public enum Mode {
    WORK(16, 500),
    SINGLE(16, 1),
    WAITING(1_000, 500);

    private final int workers;
    private final int maxRecords;

    Mode(int workers, int maxRecords) {
      this.workers = workers;
      this.maxRecords = maxRecords;
    }
  }

  private final Mode mode;
  private final Map<BrokerUnderTest, Topic> topics = new ConcurrentHashMap<>();

  public QueueRow(Mode mode) {
    this.mode = mode;
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    return make.cluster(name, 1);
  }

  private long records(Trial trial) {
    return switch (mode) {
      case WORK -> trial.scale().bulkBytes() / 256;
      case SINGLE -> trial.scale().bulkBytes() / 2_048;
      case WAITING -> 0;
    };
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    BrokerCluster cluster = cluster(trial);
    try (Topology topology = new Topology(cluster.bootstrap(), trial.row())) {
      topology.awaitNodes(1);
    }
    Topic topic = Topic.create(trial.on(cluster.node(1)), trial.row(), 1);
    topics.put(trial.broker(), topic);
    try (var producer = JavaClient.of(cluster.bootstrap()).producer()) {
      LongStream.range(0, records(trial))
          .forEach(_ -> producer.send(new ProducerRecord<>(topic.name(), new byte[RECORD_BYTES])));
    }
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    Topic topic = prepared(topics, trial);
    TopicPartition partition = new TopicPartition(topic.name(), 0);
    List<WireWorker> workers = new ArrayList<>();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster(trial).bootstrap()))) {
      String group = "";
      for (int i = 0; i < mode.workers; i++) {
        if (i % MAX_GROUP_SIZE == 0) {
          group = "workers-" + Uuid.randomUuid();
          admin.alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get();
        }
        workers.add(new WireWorker(topic, group));
        workers.getLast().heartbeat();
      }
      AtomicLong accepted = new AtomicLong();
      Measurement result = measure(trial, workers, accepted);
      var offsets =
          admin
              .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
              .partitionsToOffsetInfo(group)
              .get();
      long lag = Objects.requireNonNull(offsets.get(partition)).lag().orElseThrow();
      // Kafka's stored count of finished records may trail by up to a window.
      if (Math.abs(records(trial) - accepted.get() - lag) > 4_000) {
        throw new LoadException(
            "%d of %d records were accepted, but the lag is %d"
                .formatted(accepted.get(), records(trial), lag));
      }
      return result;
    } catch (ExecutionException e) {
      throw new LoadException("the queue failed: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadException("interrupted", e);
    } finally {
      for (WireWorker worker : workers) {
        worker.close();
      }
    }
  }

  private Measurement measure(Trial trial, List<WireWorker> workers, AtomicLong accepted)
      throws InterruptedException, ExecutionException {
    CountDownLatch done = new CountDownLatch(1);
    // The last acceptances would be confirmed only after an empty fetch has waited.
    long enough = records(trial) * 9 / 10;
    List<Future<?>> running = new ArrayList<>();
    Usage usage;
    long counted;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        ClusterMeter meter = meter(cluster(trial));
        for (WireWorker worker : workers) {
          running.add(
              threads.submit(() -> {
                while (done.getCount() > 0 && accepted.get() <= enough) {
                  accepted.addAndGet(worker.fetch(mode.maxRecords));
                }
                done.countDown();
                return worker;
              }));
        }
        done.await((long) (2_000 * trial.scale().seconds()), MILLISECONDS);
        counted = accepted.get();
        usage = meter.stop();
      } finally {
        done.countDown();
      }
    }
    for (Future<?> worker : running) {
      worker.get();
    }
    Map<Metric, Double> values =
        mode == Mode.WAITING
            ? Map.of(
                Metric.RSS_MB,
                Trial.megabytesOfKb(usage.rssKb()),
                Metric.CPU_PERCENT,
                100 * usage.brokerCpuSeconds() / usage.seconds())
            : Map.of(
                Metric.RECORDS_PER_SECOND,
                counted / usage.seconds(),
                Metric.CPU_MICROS_PER_RECORD,
                usage.brokerCpuSeconds() * 1e6 / counted);
    return new Measurement(
            values,
            usage.foreign(),
            "%,d records accepted, and compared with the lag".formatted(accepted.get()))
        .with(Map.of(Metric.JIT_PERCENT, usage.compilerPercent()));
  }
}
