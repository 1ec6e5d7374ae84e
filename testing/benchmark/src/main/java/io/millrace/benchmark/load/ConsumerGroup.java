package io.millrace.benchmark.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;

/// Kafka's Java consumers, one thread each, which share a topic and read it from its start.
public final class ConsumerGroup implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration SHORT_WAIT = Duration.ofMillis(1);

  /// Values that [JavaProducers] did not write have no due time.
  private static final long MAX_MICROS = 3_600_000_000L;

  public final Ledger read = new Ledger();

  private final Topic topic;
  private final Histogram latencyMicros = new Histogram(3);
  private final AtomicIntegerArray assigned;
  private final List<Background> members;
  private volatile long limit = Long.MAX_VALUE;

  /// One consumer, which joins no group.
  public ConsumerGroup(Topic topic) {
    this(topic, null, 1);
  }

  /// @param id if null, the members are assigned fixed partitions
  public ConsumerGroup(Topic topic, @Nullable String id, int size) {
    this.topic = topic;
    assigned = new AtomicIntegerArray(size);
    members =
        IntStream.range(0, size)
            .mapToObj(i -> new Background("consumer", isStopped -> consume(id, i, isStopped)))
            .toList();
  }

  /// The members stop polling once they have their partitions, and this many records in all.
  public void limit(long records) {
    limit = records;
  }

  public void awaitAssignment() {
    await(
        "the group's assignment",
        () -> {
          var counts = IntStream.range(0, assigned.length()).map(assigned::get).summaryStatistics();
          return counts.getMin() > 0 && counts.getSum() == topic.partitions();
        });
  }

  public void awaitRecords(long records) {
    await("the acknowledged records", () -> read.records() >= records);
  }

  /// Fails unless the group receives each acknowledged record once.
  public void awaitAll(Ledger acknowledged) {
    awaitRecords(acknowledged.records());
    acknowledged.mustEqual(read);
  }

  /// Moves the end-to-end latencies since the last call into `micros`, and returns that.
  public synchronized Histogram drainLatencies(Histogram micros) {
    micros.add(latencyMicros);
    latencyMicros.reset();
    return micros;
  }

  private void await(String subject, BooleanSupplier condition) {
    Waits.until(
        subject,
        SHORT_WAIT,
        () -> {
          members.forEach(Background::check);
          return condition.getAsBoolean();
        });
  }

  private void consume(@Nullable String id, int member, BooleanSupplier isStopped) {
    JavaClient client = topic.client().with("auto.offset.reset", "earliest");
    try (var consumer = (id == null ? client : client.with("group.id", id)).consumer()) {
      if (id == null) {
        consumer.assign(
            topic.all().stream()
                .filter(it -> it.partition() % assigned.length() == member)
                .toList());
      } else {
        consumer.subscribe(List.of(topic.name()));
      }
      while (!isStopped.getAsBoolean()) {
        if (assigned.get(member) > 0 && read.records() >= limit) {
          Waits.sleep(SHORT_WAIT);
          continue;
        }
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        onRecords(records, System.nanoTime());
        if (records.isEmpty() || assigned.get(member) == 0) {
          assigned.set(member, consumer.assignment().size());
        }
      }
    }
  }

  private synchronized void onRecords(ConsumerRecords<byte[], byte[]> records, long nowNanos) {
    for (var record : records) {
      long dueNanos = ByteBuffer.wrap(record.value()).getLong();
      latencyMicros.recordValue(Math.clamp((nowNanos - dueNanos) / 1_000, 0, MAX_MICROS));
      read.add(record.partition(), record.offset(), dueNanos);
    }
  }

  @Override
  public void close() {
    members.forEach(Background::stop);
    members.forEach(Background::close);
  }
}
