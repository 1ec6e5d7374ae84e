package io.millrace.benchmark.replicated;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Writes numbered orders to an output topic in transactions, and verifies that each arrived once.
/// A request is one transaction, and its latency is the duration of `commitTransaction`.
public final class TransactionalOrders {
  private static final int PIPELINE_ORDERS_PER_SECOND = 100_000;
  private static final int PARTITIONS = 3;

  private static final int ORDER_BYTES = 200;
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(60);

  private final String output;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private int written;

  private TransactionalOrders(Trial run) {
    output = run.topic(PARTITIONS).name();
    producer =
        run.client().with("transactional.id", output).with("batch.size", 256 << 10).producer();
    consumer =
        run.client()
            .with("group.id", output)
            .with("enable.auto.commit", false)
            .with("auto.offset.reset", "earliest")
            .with("isolation.level", "read_committed")
            .with("max.poll.records", 5_000)
            .consumer();
    run.own(producer);
    run.own(consumer);
    producer.initTransactions();
  }

  public static Measurement small(Trial run) {
    var orders = new TransactionalOrders(run);
    orders.commitSmall(run.scale().warmSeconds());
    return orders.measure(
        new Meter(run::pids, true), () -> orders.commitSmall(run.scale().seconds()));
  }

  /// As [#small], without the allocation, whose measurement takes seconds.
  public static Runner latency(Trial trial) {
    var orders = new TransactionalOrders(trial);
    return run -> orders.measure(run.meter(), () -> orders.commitSmall(run.scale().seconds()));
  }

  public static Measurement pipeline(Trial run) {
    String input = run.topic(PARTITIONS).name();
    var orders = new TransactionalOrders(run);
    long count = (long) (run.scale().seconds() * PIPELINE_ORDERS_PER_SECOND);
    orders.fillInput(input, count);
    orders.copyUntil(1); // The first transaction also finds the coordinators.
    return orders.measure(new Meter(run::pids, true), () -> orders.copyUntil(count));
  }

  private Measurement measure(Meter meter, Supplier<Outcome> load) {
    Outcome outcome = load.get();
    Measurement measured =
        Figures.REQUESTS.and(Metric.RECORDS_PER_SECOND).measure(meter.stop(), outcome);
    verifyOutput();
    return measured.noting("%,d orders read back, each once".formatted(written));
  }

  /// Commits transactions with one order per partition for this long.
  private Outcome commitSmall(double seconds) {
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
  private void fillInput(String input, long count) {
    producer.beginTransaction();
    for (int number = 0; number < count; number++) {
      send(input, number);
    }
    producer.commitTransaction();
    assign(input);
  }

  /// Copies one poll per transaction, until the output has at least `count` orders.
  private Outcome copyUntil(long count) {
    return commitWhile(
        () -> written < count,
        () -> {
          ConsumerRecords<byte[], byte[]> orders = poll();
          orders.forEach(order -> send(output, number(order)));
          producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
          written += orders.count();
        });
  }

  private void verifyOutput() {
    assign(output);
    consumer.seekToBeginning(consumer.assignment());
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
    long before = written;
    long start = System.nanoTime();
    while (condition.getAsBoolean()) {
      producer.beginTransaction();
      body.run();
      long commitStart = System.nanoTime();
      producer.commitTransaction();
      latency.recordValue((System.nanoTime() - commitStart) / 1_000);
    }
    return new Outcome(
        latency.getTotalCount(), written - before, 0, (System.nanoTime() - start) / 1e9, latency);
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
}
