package io.millrace.acceptance.hostile;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import java.time.Duration;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A producer and a member of a group that use the node as if nothing were wrong with the other
/// clients: 0, 1, 2, … into one partition, each once and in order, without an error and without a
/// lost session.
final class Neighbours implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(2);

  private final String topic;
  private final Producer<String, String> producer;
  private final Consumer<String, String> consumer;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong read = new AtomicLong();
  private final Queue<Throwable> troubles = new ConcurrentLinkedQueue<>();
  private final Thread sending;
  private final Thread reading;
  private volatile boolean finished;
  private volatile boolean closed;
  private volatile long sent;

  Neighbours(Clients clients) {
    topic = clients.topic("neighbours", 1);
    producer =
        clients.producer("retries", 0, "enable.idempotence", false, "delivery.timeout.ms", 30_001);
    consumer = clients.consumer("group.id", topic, "group.protocol", "consumer");
    sending = Thread.ofPlatform().name("sending").start(this::send);
    reading = Thread.ofPlatform().name("reading").start(this::read);
    Await.untilTrue("records arrive", () -> read.get() > 0);
  }

  /// Ends the producer, waits until the consumer has everything, and fails for every trouble that
  /// either has had.
  long finish() {
    finished = true;
    join(sending);
    Await.untilTrue(
        "all is read",
        () -> !troubles.isEmpty() || (acknowledged.get() == sent && read.get() == sent));
    closed = true;
    join(reading);
    if (!troubles.isEmpty()) {
      AssertionError noticed =
          new AssertionError(
              "the neighbours noticed: " + troubles.size() + " troubles in " + sent + " records");
      troubles.stream().limit(5).forEach(noticed::addSuppressed);
      throw noticed;
    }
    return sent;
  }

  /// The node has all of it still.
  void mustBeStored(Clients clients) {
    long number = 0;
    for (ConsumerRecord<String, String> record : clients.readAll(topic)) {
      expect(record, number++);
    }
    if (number != sent) {
      throw new AssertionError(number + " of " + sent + " records are stored");
    }
  }

  private void send() {
    while (!finished) {
      String number = Long.toString(sent);
      producer.send(
          new ProducerRecord<>(topic, number),
          (_, failure) -> {
            if (failure == null) {
              acknowledged.incrementAndGet();
            } else {
              troubles.add(failure);
            }
          });
      sent = sent + 1;
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    producer.flush();
  }

  private void read() {
    consumer.subscribe(java.util.List.of(topic), new Sessions());
    try {
      while (!closed) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
          expect(record, read.get());
          read.incrementAndGet();
        }
        consumer.commitSync();
      }
    } catch (RuntimeException | AssertionError e) {
      troubles.add(e);
    }
  }

  private static void expect(ConsumerRecord<String, String> record, long number) {
    if (record.offset() != number || !record.value().equals(Long.toString(number))) {
      throw new AssertionError("expected " + number + ", got " + record);
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join(Await.PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    finished = true;
    closed = true;
    join(sending);
    join(reading);
    producer.close(Duration.ofSeconds(5));
    consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ofSeconds(5)));
  }

  private final class Sessions implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      troubles.add(new AssertionError("revoked: " + partitions));
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      troubles.add(new AssertionError("lost: " + partitions));
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
  }
}
