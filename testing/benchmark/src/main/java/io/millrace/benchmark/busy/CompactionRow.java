package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.IdleRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// Compacts a backlog of many small logs. The time starts with the first compacted log, which
/// excludes the random part of `log.cleaner.backoff.ms`.
public final class CompactionRow implements Row {
  private static final int PARTITIONS = 1_000;
  private static final int RECORDS = 100;
  private static final int KEYS = 10;
  private static final int VALUE_BYTES = 100;
  private static final long SEGMENT_MS = 60_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final long POLL_NANOS = 100_000_000;

  @Override
  public Measurement run(Trial trial) throws IOException {
    Topic topic =
        Topic.create(
            trial, trial.row(), PARTITIONS, Map.of("segment.ms", String.valueOf(SEGMENT_MS)));
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", topic.address().getHostString() + ":" + topic.address().getPort());
    fill(topic, config);
    // Both brokers flush the rolled segments first.
    IdleRow.watch(trial);
    Meter meter = trial.meter();
    try (Admin admin = Admin.create(config)) {
      var compact =
          new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), List.of(compact)))
          .all()
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    }
    double seconds = awaitCompaction(trial, topic);
    Usage usage = trial.stop(meter);
    String checked = readBack(topic, config);
    topic.delete();
    return new Measurement(
        Map.of(Metric.SECONDS, seconds, Metric.CPU_SECONDS, usage.brokerCpuSeconds()),
        usage.foreign(),
        checked);
  }

  /// The timestamp of each partition's last record rolls its segment.
  private static void fill(Topic topic, Map<String, Object> config) {
    long nowMs = System.currentTimeMillis();
    try (var producer =
        new KafkaProducer<>(config, new IntegerSerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < PARTITIONS * RECORDS; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    topic.name(),
                    i / RECORDS,
                    nowMs - 2 * SEGMENT_MS,
                    i % KEYS,
                    new byte[VALUE_BYTES]));
      }
      producer.flush();
      for (int i = 0; i < PARTITIONS; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(topic.name(), i, nowMs, KEYS, new byte[VALUE_BYTES]));
      }
    }
  }

  private static double awaitCompaction(Trial trial, Topic topic) {
    List<Path> dirty = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      dirty.add(
          trial.broker().logDirectory().resolve(topic.name() + "-" + i, "0".repeat(20) + ".log"));
    }
    long began = System.nanoTime();
    long deadline = began + TIMEOUT.toNanos();
    while (!dirty.isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw new LoadException(dirty.size() + " partitions were not compacted");
      }
      if (dirty.size() == PARTITIONS) {
        began = System.nanoTime();
      }
      LockSupport.parkNanos(POLL_NANOS);
      dirty.removeIf(segment -> segment.toFile().length() < RECORDS * VALUE_BYTES);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  private static String readBack(Topic topic, Map<String, Object> config) {
    try (var consumer = new JavaClient(config).consumer()) {
      consumer.assign(
          IntStream.range(0, PARTITIONS)
              .mapToObj(i -> new TopicPartition(topic.name(), i))
              .toList());
      consumer.seekToBeginning(List.of());
      for (int missing = PARTITIONS * (KEYS + 1); missing > 0; ) {
        var records = consumer.poll(Duration.ofMinutes(1));
        if (records.isEmpty()) {
          throw new LoadException(missing + " records are missing after compaction");
        }
        for (var record : records) {
          if (record.offset() < RECORDS - KEYS) {
            throw new LoadException("a replaced record remains in partition " + record.partition());
          }
        }
        missing -= records.count();
      }
    }
    return "each partition has exactly the last record of each key";
  }
}
