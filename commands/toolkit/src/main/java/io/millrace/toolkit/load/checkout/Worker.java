package io.millrace.toolkit.load.checkout;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/// A member of a group that turns orders into invoices. Each transaction has the invoices and the
/// offsets of their orders. One thread runs it.
final class Worker implements ConsumerRebalanceListener {
  private static final Duration IDLE_POLL = Duration.ofSeconds(1);

  private final Consumer<byte[], byte[]> consumer;
  private final Producer<byte[], byte[]> producer;
  private final String invoices;
  private final long commitIntervalNanos;

  /// The offsets of the open transaction; empty if none is open.
  private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();

  private long commitDueNanos;

  final AtomicLong commits = new AtomicLong();
  volatile int assignedPartitions;
  volatile String lastProblem = "";

  Worker(
      Consumer<byte[], byte[]> consumer,
      Producer<byte[], byte[]> producer,
      String invoices,
      int commitIntervalMs) {
    this.consumer = consumer;
    this.producer = producer;
    this.invoices = invoices;
    commitIntervalNanos = TimeUnit.MILLISECONDS.toNanos(commitIntervalMs);
  }

  /// Runs until the thread is interrupted.
  void run(String orders) {
    producer.initTransactions();
    consumer.subscribe(List.of(orders), this);
    while (true) {
      try {
        Duration untilCommit = Duration.ofNanos(Math.max(0, commitDueNanos - System.nanoTime()));
        process(consumer.poll(offsets.isEmpty() ? IDLE_POLL : untilCommit));
        if (System.nanoTime() - commitDueNanos >= 0) {
          commit();
        }
      } catch (InterruptException | AuthorizationException | TimeoutException e) {
        // A commit that has timed out may have succeeded, so it cannot be aborted. Nor must
        // closing the consumer abort it: the producer is closed first.
        offsets.clear();
        throw e;
      } catch (KafkaException e) {
        lastProblem = "a worker: " + e.getMessage();
        abort();
        rewind();
      }
    }
  }

  private void process(ConsumerRecords<byte[], byte[]> orders) {
    if (orders.isEmpty()) {
      return;
    }
    if (offsets.isEmpty()) {
      producer.beginTransaction();
      commitDueNanos = System.nanoTime() + commitIntervalNanos;
    }
    offsets.putAll(orders.nextOffsets());
    for (var order : orders) {
      producer.send(new ProducerRecord<>(invoices, order.partition(), null, order.value()));
    }
  }

  private void commit() {
    if (!offsets.isEmpty()) {
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      producer.commitTransaction();
      offsets.clear();
      commits.incrementAndGet();
    }
  }

  /// Throws if the producer's error is fatal.
  private void abort() {
    if (!offsets.isEmpty()) {
      producer.abortTransaction();
      offsets.clear();
    }
  }

  private void rewind() {
    consumer
        .committed(consumer.assignment())
        .forEach((partition, committed) ->
            consumer.seek(partition, committed == null ? 0 : committed.offset()));
  }

  /// The classic protocol revokes all partitions, and the next owners begin at the last commit.
  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    assignedPartitions = 0;
    abort();
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    assignedPartitions = consumer.assignment().size();
  }
}
