package io.millrace.benchmark.keyed;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.LoadException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/// Java producers of records with random keys. Each value starts with the time at which it was due,
/// so a producer that is blocked by the broker adds to the measured latency.
final class KeyedProducers implements AutoCloseable {
  private static final int BATCH_HEADER_BYTES = 61;

  /// The key, lengths, deltas and attributes of a record.
  private static final int RECORD_OVERHEAD_BYTES = Long.BYTES + 9;

  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final Random random = new Random(1);
  private final String topic;
  private final Ledger acknowledged;
  private final ByteBuffer key = ByteBuffer.allocate(Long.BYTES);
  private final ByteBuffer value;
  private volatile @Nullable Exception failure;

  KeyedProducers(BrokerCluster cluster, String topic, KeyedLoad load) {
    this.topic = topic;
    acknowledged = new Ledger(load.partitions());
    value = ByteBuffer.allocate(load.recordBytes());
    random.nextBytes(value.array());
    Map<String, Object> settings = cluster.clientSettings();
    settings.put("acks", "all");
    settings.put("enable.idempotence", true);
    settings.put("linger.ms", 5);
    // The averages of the batch and request sizes then cover about one run.
    settings.put("metrics.sample.window.ms", 4_000);
    for (int i = 0; i < load.clients(); i++) {
      producers.add(new JavaClient(settings).producer());
    }
  }

  static long dueNanos(byte[] value) {
    return ByteBuffer.wrap(value).getLong();
  }

  /// Sends `count` records at `rate` per second, or until `endsEarly`, and waits for their
  /// acknowledgements.
  ///
  /// @return all records acknowledged so far
  Ledger send(long count, double rate, BooleanSupplier endsEarly) {
    long start = System.nanoTime();
    for (long i = 0; i < count && failure == null && !endsEarly.getAsBoolean(); i++) {
      long due = start + (long) (i * 1e9 / rate);
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      key.putLong(0, random.nextLong());
      value.putLong(0, due);
      producers
          .get((int) (i % producers.size()))
          .send(new ProducerRecord<>(topic, key.array(), value.array()), this::onCompletion);
    }
    producers.forEach(KafkaProducer::flush);
    if (failure != null) {
      throw new LoadException("a record was not acknowledged", failure);
    }
    return acknowledged;
  }

  private synchronized void onCompletion(RecordMetadata record, @Nullable Exception error) {
    if (error == null) {
      acknowledged.add(record.partition(), record.offset(), 1);
    } else {
      failure = error;
    }
  }

  double recordsPerRequest() {
    return average("records-per-request-avg");
  }

  double recordsPerBatch() {
    return (average("batch-size-avg") - BATCH_HEADER_BYTES)
        / (value.capacity() + RECORD_OVERHEAD_BYTES);
  }

  private double average(String name) {
    return producers.stream()
        .flatMap(producer -> producer.metrics().values().stream())
        .filter(metric -> metric.metricName().name().equals(name))
        .mapToDouble(metric -> (double) metric.metricValue())
        .average()
        .orElseThrow();
  }

  @Override
  public void close() {
    producers.forEach(producer -> producer.close(Duration.ZERO));
  }
}
