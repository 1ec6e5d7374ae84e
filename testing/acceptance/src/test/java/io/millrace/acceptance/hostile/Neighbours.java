package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import java.time.Duration;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// A producer and a member of a group that use the node as if nothing were wrong with the other
/// clients: 0, 1, 2, … into one partition, each once and in order, without an error and without a
/// lost session.
final class Neighbours implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(2);

  private final String topic;
  private final CheckedLoad load;
  private final Consumer<String, String> consumer;
  private final AtomicLong read = new AtomicLong();
  private final Queue<Throwable> troubles = new ConcurrentLinkedQueue<>();
  private final Thread reading;
  private volatile boolean closed;
  private long sent;

  Neighbours(Clients clients) {
    topic = clients.topic("neighbours", 1);
    var producer =
        clients.producer("retries", 0, "enable.idempotence", false, "delivery.timeout.ms", 30_001);
    consumer = clients.consumer("group.id", topic, "group.protocol", "consumer");
    load = new CheckedLoad(clients, producer, topic, 1, PAUSE);
    reading = Thread.ofPlatform().name("reading").start(this::read);
    Await.untilTrue("records arrive", () -> read.get() > 0);
  }

  /// Ends the producer, waits until the consumer has everything, and fails for every trouble that
  /// either has had.
  long finish() {
    sent = load.finish();
    Await.untilTrue("all is read", () -> !troubles.isEmpty() || read.get() == sent);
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
    var stored = clients.readAll(topic);
    assertThat(Ledger.compareNumbers(topic, stored, false)).isEmpty();
    assertThat((long) stored.size()).as("stored records").isEqualTo(sent);
  }

  private void read() {
    consumer.subscribe(java.util.List.of(topic), new Sessions());
    try {
      while (!closed) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
          assertThat(record.offset()).isEqualTo(read.get());
          assertThat(record.value()).isEqualTo(read.toString());
          read.incrementAndGet();
        }
        consumer.commitSync();
      }
    } catch (RuntimeException | AssertionError e) {
      troubles.add(e);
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
    load.close();
    closed = true;
    join(reading);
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
