package io.millrace.benchmark.failover;

import io.millrace.benchmark.load.JavaClient;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// A Java producer with a thread of its own that sends to one partition at a steady rate whatever
/// the brokers do: idempotent, `acks=all`, no linger, impatient in all that it retries.
final class SteadyProducer implements AutoCloseable {
  private static final int PER_SECOND = 100;
  private static final int RECORD_BYTES = 100;

  private final String topic;
  private final int partition;
  private final AckBook book;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Thread thread;
  private volatile boolean resting;
  private volatile boolean closing;
  private volatile @Nullable Exception failure;

  SteadyProducer(String bootstrap, String topic, int partition, AckBook book) {
    this.topic = topic;
    this.partition = partition;
    this.book = book;
    this.producer =
        JavaClient.of(bootstrap)
            .with("client.id", "failover-" + partition)
            .with("acks", "all")
            .with("enable.idempotence", "true")
            .with("linger.ms", "0")
            .with("retry.backoff.ms", "20")
            .with("retry.backoff.max.ms", "100")
            .with("reconnect.backoff.ms", "20")
            .with("reconnect.backoff.max.ms", "100")
            .with("request.timeout.ms", "1000")
            .with("socket.connection.setup.timeout.ms", "500")
            .with("delivery.timeout.ms", "120000")
            .with("enable.metrics.push", "false")
            .producer();
    this.thread = Thread.ofPlatform().daemon().name("produce-" + partition).start(this::produce);
  }

  private void produce() {
    long interval = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
    long next = System.nanoTime();
    int number = 0;
    while (!closing && failure == null) {
      if (!resting) {
        send(number++);
      }
      next += interval;
      LockSupport.parkNanos(next - System.nanoTime());
    }
  }

  private void send(int number) {
    byte[] value = ByteBuffer.allocate(RECORD_BYTES).putInt(number).array();
    try {
      producer.send(
          new ProducerRecord<>(topic, partition, null, value),
          (record, failed) -> {
            if (failed == null) {
              book.acknowledge(number, record.offset(), System.nanoTime());
            } else {
              failure = failed;
            }
          });
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /// Sends nothing until [#resume], and keeps its connections.
  void rest() {
    resting = true;
  }

  void resume() {
    resting = false;
  }

  /// The number of the record in `value`.
  static int number(byte[] value) {
    return ByteBuffer.wrap(value).getInt();
  }

  /// What a record failed with for good; null while none has.
  @Nullable Exception failure() {
    return failure;
  }

  /// Stops sending; what is under way is given up.
  @Override
  public void close() {
    closing = true;
    LockSupport.unpark(thread);
    producer.close(java.time.Duration.ZERO);
  }
}
