package io.millrace.acceptance.secure;

import io.millrace.acceptance.harness.Clients;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Writes numbered records without a pause until it is closed, and remembers the first error.
final class Letters implements AutoCloseable {

  private static final int IN_FLIGHT = 50;

  private final String topic;
  private final Producer<String, String> producer;
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private final Thread thread = Thread.ofPlatform().name("letters").unstarted(this::write);
  private volatile boolean over;

  Letters(Clients clients, String topic, Object... configs) {
    this.topic = topic;
    this.producer = clients.producer(configs);
    thread.start();
  }

  private void write() {
    while (!over && failure.get() == null) {
      producer.send(
          new ProducerRecord<>(topic, Integer.toString(sent.incrementAndGet())),
          (_, e) -> {
            if (e == null) {
              acknowledged.incrementAndGet();
            } else {
              failure.compareAndSet(null, e);
            }
          });
      if (sent.get() % IN_FLIGHT == 0) {
        producer.flush();
      }
    }
  }

  /// @return how many records were written
  /// @throws AssertionError where the client has seen an error
  int end() {
    close();
    if (failure.get() != null) {
      throw new AssertionError("after " + acknowledged + " records", failure.get());
    }
    return acknowledged.get();
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    producer.close();
  }
}
