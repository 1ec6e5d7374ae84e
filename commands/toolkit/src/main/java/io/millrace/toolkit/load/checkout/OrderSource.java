package io.millrace.toolkit.load.checkout;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Sends orders to all partitions in turn. They are due at fixed intervals, whatever the cluster
/// does.
final class OrderSource {
  /// Orders that have not been sent this long after the end of a step are dropped.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Producer<byte[], byte[]> producer;
  private final String topic;
  private final int partitions;
  private final Account account;
  private final Consumer<Exception> onFailure;
  private final AtomicLong unacknowledged = new AtomicLong();
  private long sent;
  private volatile boolean isCancelled;

  OrderSource(
      Producer<byte[], byte[]> producer,
      String topic,
      int partitions,
      Account account,
      Consumer<Exception> onFailure) {
    this.producer = producer;
    this.topic = topic;
    this.partitions = partitions;
    this.account = account;
    this.onFailure = onFailure;
  }

  /// Returns the task that sends this many orders, or ends at an interrupt. One runs at a time.
  Runnable step(double rate, long orders) {
    isCancelled = false;
    return () -> {
      long startNanos = System.nanoTime();
      long dropNanos = startNanos + (long) (orders * 1e9 / rate) + GRACE_NANOS;
      for (long i = 0; i < orders && !isCancelled && !Thread.currentThread().isInterrupted(); i++) {
        long dueNanos = startNanos + (long) (i * 1e9 / rate);
        long nowNanos = awaitTime(dueNanos);
        if (nowNanos - dropNanos > 0) {
          account.onUnsent(orders - i, nowNanos - dueNanos);
          return;
        }
        send(dueNanos);
      }
    };
  }

  private static long awaitTime(long dueNanos) {
    long nowNanos = System.nanoTime();
    for (; nowNanos - dueNanos < 0; nowNanos = System.nanoTime()) {
      LockSupport.parkNanos(dueNanos - nowNanos);
    }
    return nowNanos;
  }

  private void send(long dueNanos) {
    int partition = (int) (sent % partitions);
    byte[] order = account.order(sent++ / partitions, dueNanos);
    unacknowledged.incrementAndGet();
    producer.send(
        new ProducerRecord<>(topic, partition, null, order),
        (_, error) -> {
          if (error == null) {
            account.onAcknowledged(partition);
          } else {
            onFailure.accept(error);
          }
          unacknowledged.decrementAndGet();
        });
  }

  void cancel() {
    isCancelled = true;
  }

  boolean awaitsAcknowledgements() {
    return unacknowledged.get() > 0;
  }
}
