package io.millrace.benchmark.load;

import io.millrace.toolkit.load.AckGaps;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/// Kafka's Java producers, which take turns on one thread. Each value starts with the time at which
/// it was due, so a producer that is blocked by the broker adds to the measured latency.
public final class JavaProducers implements AutoCloseable {
  public static final double FULL_SPEED = Double.POSITIVE_INFINITY;

  /// As `run`: random keys select the partitions.
  public static final int KEYED = 0;

  /// As `run`: the records of 1 KiB in a batch of 64 KiB.
  public static final int BATCH = 63;

  public final Ledger acknowledged = new Ledger();
  public final AckGaps gaps;

  private final List<KafkaProducer<byte[], byte[]>> producers;
  private final Recorder latencyMicros = new Recorder(3);
  private final Random random = new Random(1);
  private final ByteBuffer key = ByteBuffer.allocate(Long.BYTES);
  private final ByteBuffer value;
  private final Topic topic;
  private final int run;
  private long sent;
  private volatile @Nullable Exception failure;

  /// @param run the consecutive records for one partition, before it is the next one's turn
  public JavaProducers(JavaClient client, Topic topic, int count, int recordBytes, int run) {
    this.topic = topic;
    this.run = run;
    gaps = new AckGaps(topic.partitions(), System.nanoTime());
    value = ByteBuffer.allocate(recordBytes);
    random.nextBytes(value.array());
    producers = Stream.generate(client::producer).limit(count).toList();
  }

  /// Sends `rate` records per second, and waits for the acknowledgements, which end each latency.
  public Outcome send(double rate, Limit limit) {
    return send(rate, limit, () -> false);
  }

  /// Closing the result waits for the acknowledgements.
  public Background start(double rate) {
    return new Background(
        "producers", isStopped -> send(rate, Limit.requests(Long.MAX_VALUE), isStopped));
  }

  private Outcome send(double rate, Limit limit, BooleanSupplier isStopped) {
    long start = System.nanoTime();
    long count = 0;
    for (long max = limit.requestsAt(rate); count < max; count++) {
      long due = rate == FULL_SPEED ? System.nanoTime() : start + (long) (count * 1e9 / rate);
      if (due - start > limit.time().toNanos() || failure != null || isStopped.getAsBoolean()) {
        break;
      }
      while (rate != FULL_SPEED && due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      sendRecord(due);
    }
    producers.forEach(KafkaProducer::flush);
    if (failure != null) {
      throw new LoadException("a record was not acknowledged", failure);
    }
    return Outcome.of(count, count * value.capacity(), (System.nanoTime() - start) / 1e9)
        .withLatency(latencyMicros.getIntervalHistogram());
  }

  private void sendRecord(long dueNanos) {
    byte[] bytes = value.putLong(0, dueNanos).array();
    ProducerRecord<byte[], byte[]> record =
        run == KEYED
            ? new ProducerRecord<>(topic.name(), key.putLong(0, random.nextLong()).array(), bytes)
            : new ProducerRecord<>(
                topic.name(), (int) (sent / run % topic.partitions()), null, bytes);
    producers
        .get((int) (sent++ % producers.size()))
        .send(record, (stored, error) -> onCompletion(stored, error, dueNanos));
  }

  private void onCompletion(RecordMetadata stored, @Nullable Exception error, long dueNanos) {
    if (error != null) {
      failure = error;
      return;
    }
    long nowNanos = System.nanoTime();
    acknowledged.add(stored.partition(), stored.offset(), dueNanos);
    gaps.acknowledge(stored.partition(), nowNanos);
    latencyMicros.recordValue((nowNanos - dueNanos) / 1_000);
  }

  /// The mean of a client metric over the producers.
  public double metric(String name) {
    return producers.stream()
        .flatMap(producer -> producer.metrics().values().stream())
        .filter(metric -> metric.metricName().name().equals(name))
        .mapToDouble(metric -> (double) metric.metricValue())
        .average()
        .orElseThrow();
  }

  /// Fails unless the topic has each acknowledged record once. Nothing may be in flight.
  public String readBack() {
    try (var consumer = new ConsumerGroup(topic)) {
      consumer.awaitAll(acknowledged);
    }
    return "%,d records read back".formatted(acknowledged.records());
  }

  @Override
  public void close() {
    producers.forEach(producer -> producer.close(Duration.ZERO));
  }
}
