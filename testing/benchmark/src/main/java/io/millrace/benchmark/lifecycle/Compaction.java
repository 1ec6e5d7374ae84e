package io.millrace.benchmark.lifecycle;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Compacts a backlog of many small logs. The time starts with the first compacted log, which
/// excludes the random part of `log.cleaner.backoff.ms`.
public final class Compaction implements Runner {
  private static final int PARTITIONS = 1_000;
  private static final int RECORDS = 100;
  private static final int KEYS = 10;
  private static final int VALUE_BYTES = 100;
  private static final long SEGMENT_MS = 60_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final long POLL_NANOS = 100_000_000;

  @Override
  public Measurement run(Trial trial) {
    Topic topic = trial.topic(PARTITIONS, Map.of("segment.ms", String.valueOf(SEGMENT_MS)));
    fill(topic);
    trial.idleUsage(); // Both brokers flush the rolled segments first.
    Meter meter = trial.meter();
    topic.set("cleanup.policy", "compact");
    double seconds = awaitCompaction(trial, topic);
    return Figures.of(Metric.CPU_SECONDS)
        .measure(meter.stop())
        .with(Metric.SECONDS, seconds)
        .noting(readBack(topic));
  }

  /// The timestamp of each partition's last record rolls its segment.
  private static void fill(Topic topic) {
    long nowMs = System.currentTimeMillis();
    byte[] value = new byte[VALUE_BYTES];
    try (var producer = topic.client().producer()) {
      for (int i = 0; i < PARTITIONS * RECORDS; i++) {
        byte[] key = {(byte) (i % KEYS)};
        producer.send(
            new ProducerRecord<>(topic.name(), i / RECORDS, nowMs - 2 * SEGMENT_MS, key, value));
      }
      producer.flush();
      for (int i = 0; i < PARTITIONS; i++) {
        producer.send(new ProducerRecord<>(topic.name(), i, nowMs, new byte[] {KEYS}, value));
      }
    }
  }

  private static double awaitCompaction(Trial trial, Topic topic) {
    List<Path> dirty = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      dirty.add(
          trial.node().logDirectory().resolve(topic.name() + "-" + i, "0".repeat(20) + ".log"));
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

  private static String readBack(Topic topic) {
    try (var consumer = topic.client().consumer()) {
      consumer.assign(topic.all());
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
