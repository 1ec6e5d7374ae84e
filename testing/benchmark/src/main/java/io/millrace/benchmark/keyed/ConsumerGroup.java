package io.millrace.benchmark.keyed;

import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.LoadException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Java consumers that share a topic, one thread each, and record end-to-end latencies.
final class ConsumerGroup implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);

  private final String topic;
  private final KeyedLoad load;
  private final Recorder latencies;
  private final Ledger read;
  private final AtomicIntegerArray assigned;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean closed;
  private volatile @Nullable RuntimeException failure;

  /// @param settings without a `group.id`, the members are assigned fixed partitions
  ConsumerGroup(Map<String, Object> settings, String topic, KeyedLoad load, Recorder latencies) {
    this.topic = topic;
    this.load = load;
    this.latencies = latencies;
    read = new Ledger(load.partitions());
    assigned = new AtomicIntegerArray(load.clients());
    IntStream.range(0, load.clients())
        .forEach(member -> threads.execute(() -> consume(settings, member)));
  }

  void awaitAssignment() {
    await(
        "the group's assignment",
        () -> {
          var counts = IntStream.range(0, assigned.length()).map(assigned::get).summaryStatistics();
          return counts.getMin() > 0 && counts.getSum() == load.partitions();
        });
  }

  /// Fails unless the group receives each acknowledged record once.
  void awaitAll(Ledger acknowledged) {
    await("the acknowledged records", () -> hasRead(acknowledged));
  }

  private synchronized boolean hasRead(Ledger acknowledged) {
    if (read.records() < acknowledged.records()) {
      return false;
    }
    acknowledged.mustEqual(read);
    return true;
  }

  private void await(String subject, BooleanSupplier condition) {
    Topology.awaitTrue(subject, () -> failure != null || condition.getAsBoolean());
    if (failure != null) {
      throw new LoadException("a consumer failed", failure);
    }
  }

  private void consume(Map<String, Object> settings, int member) {
    try (var consumer = new JavaClient(settings).consumer()) {
      if (settings.containsKey("group.id")) {
        consumer.subscribe(List.of(topic));
      } else {
        consumer.assign(
            IntStream.iterate(member, i -> i < load.partitions(), i -> i + load.clients())
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList());
      }
      while (!closed) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        if (records.isEmpty()) {
          assigned.set(member, consumer.assignment().size());
        } else {
          onRecords(records, System.nanoTime());
        }
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  private synchronized void onRecords(ConsumerRecords<byte[], byte[]> records, long nowNanos) {
    for (ConsumerRecord<byte[], byte[]> record : records) {
      latencies.recordValue(nowNanos - KeyedProducers.dueNanos(record.value()));
      read.add(record.partition(), record.offset(), 1);
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}
