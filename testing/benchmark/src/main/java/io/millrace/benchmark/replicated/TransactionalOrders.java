package io.millrace.benchmark.replicated;

import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Writes numbered orders to an output topic in transactions, and verifies that each arrived once.
final class TransactionalOrders implements AutoCloseable {
  static final int PARTITIONS = 3;

  private static final int ORDER_BYTES = 200;
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(60);

  private final String output;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private int written;

  TransactionalOrders(String bootstrap, String output) {
    this.output = output;
    producer =
        JavaClient.of(bootstrap)
            .with("transactional.id", output)
            .with("batch.size", 256 << 10)
            .producer();
    consumer =
        JavaClient.of(bootstrap)
            .with("group.id", output)
            .with("enable.auto.commit", false)
            .with("auto.offset.reset", "earliest")
            .with("isolation.level", "read_committed")
            .with("max.poll.records", 5_000)
            .consumer();
    producer.initTransactions();
  }

  long written() {
    return written;
  }

  /// Commits transactions with one order per partition for this long.
  Outcome commitSmall(double seconds) {
    long deadline = System.nanoTime() + (long) (seconds * 1e9);
    return commitWhile(
        () -> System.nanoTime() - deadline < 0,
        () -> {
          for (int i = 0; i < PARTITIONS; i++) {
            send(output, written++);
          }
        });
  }

  /// Writes the orders that [#copyUntil] reads.
  void fillInput(String input, long count) {
    producer.beginTransaction();
    for (int number = 0; number < count; number++) {
      send(input, number);
    }
    producer.commitTransaction();
    assign(input);
  }

  /// Copies one poll per transaction, until the output has at least `count` orders.
  Outcome copyUntil(long count) {
    return commitWhile(
        () -> written < count,
        () -> {
          ConsumerRecords<byte[], byte[]> orders = poll();
          orders.forEach(order -> send(output, number(order)));
          producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
          written += orders.count();
        });
  }

  void verifyOutput() {
    assign(output);
    BitSet seen = new BitSet();
    while (seen.nextClearBit(0) < written) {
      for (ConsumerRecord<byte[], byte[]> order : poll()) {
        if (seen.get(number(order))) {
          throw new LoadException("order " + number(order) + " is stored twice");
        }
        seen.set(number(order));
      }
    }
  }

  private Outcome commitWhile(BooleanSupplier condition, Runnable body) {
    Histogram latency = new Histogram(3);
    long start = System.nanoTime();
    while (condition.getAsBoolean()) {
      producer.beginTransaction();
      body.run();
      long commitStart = System.nanoTime();
      producer.commitTransaction();
      latency.recordValue(System.nanoTime() - commitStart);
    }
    return new Outcome(latency.getTotalCount(), (System.nanoTime() - start) / 1e9, latency);
  }

  private void send(String topic, int number) {
    byte[] order = ByteBuffer.allocate(ORDER_BYTES).putInt(number).array();
    producer.send(new ProducerRecord<>(topic, number % PARTITIONS, null, order));
  }

  private static int number(ConsumerRecord<byte[], byte[]> order) {
    return ByteBuffer.wrap(order.value()).getInt();
  }

  private void assign(String topic) {
    consumer.assign(
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
  }

  private ConsumerRecords<byte[], byte[]> poll() {
    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
    if (records.nextOffsets().isEmpty()) {
      throw new LoadException("committed orders are missing from " + consumer.assignment());
    }
    return records;
  }

  @Override
  public void close() {
    try (producer) {
      consumer.close();
    }
  }
}
