package io.millrace.benchmark.row;

import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.LoadException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A Java consumer, alone in its group, on a thread of its own. Waits with everything paused until
/// it is told to read.
final class GroupReader {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long TIMEOUT_SECONDS = 120;

  private final Topic topic;
  private final String group;
  private final BlockingQueue<Long> wanted = new LinkedBlockingQueue<>();

  /// Gets a permit when the group has formed, after each part, and at a failure.
  private final Semaphore reached = new Semaphore(0);

  private volatile boolean closed;
  private volatile @Nullable Exception failure;
  private volatile long records;
  private volatile long bytes;

  GroupReader(Topic topic, String group) {
    this.topic = topic;
    this.group = group;
    Thread.ofPlatform().daemon().name(group).start(this::consume);
  }

  /// Lets it read until it has `records` records in all.
  void readUpTo(long records) {
    wanted.add(records);
  }

  /// Waits until the group has given it its partitions, or until it has read what it was told to.
  void awaitIdle() {
    try {
      if (!reached.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new LoadException("group " + group + " waited too long");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (failure != null) {
      throw new LoadException("group " + group + " failed", failure);
    }
  }

  long records() {
    return records;
  }

  /// Bytes of the values.
  long bytes() {
    return bytes;
  }

  void close() {
    closed = true;
    wanted.add(0L);
  }

  private void consume() {
    try (KafkaConsumer<byte[], byte[]> consumer =
        JavaClient.of(topic.address().getHostString() + ":" + topic.address().getPort())
            .with("group.id", group)
            .with("auto.offset.reset", "earliest")
            .consumer()) {
      consumer.subscribe(List.of(topic.name()), new PauseAtFirst(consumer));
      while (consumer.assignment().size() < topic.partitions() && !closed) {
        consumer.poll(POLL);
      }
      reached.release();
      while (!closed) {
        read(consumer, wanted.take());
        reached.release();
      }
    } catch (RuntimeException | InterruptedException e) {
      failure = e;
      reached.release();
    }
  }

  private void read(KafkaConsumer<byte[], byte[]> consumer, long upTo) {
    consumer.resume(consumer.assignment());
    long count = records;
    long size = bytes;
    while (count < upTo && !closed) {
      for (ConsumerRecord<byte[], byte[]> each : consumer.poll(POLL)) {
        count++;
        size += each.serializedValueSize();
      }
    }
    records = count;
    bytes = size;
  }

  /// Keeps a consumer from fetching anything once it has its partitions.
  private record PauseAtFirst(KafkaConsumer<byte[], byte[]> consumer)
      implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      consumer.pause(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  }
}
