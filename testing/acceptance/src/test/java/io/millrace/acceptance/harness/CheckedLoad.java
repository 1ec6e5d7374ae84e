package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A thread that sends numbers, 0, 1, 2, … into each partition, and knows the last one
/// acknowledged. A partition must then hold exactly the numbers from 0 on: the [Ledger] finds each
/// that is missing, doubled or not at its own offset.
public final class CheckedLoad implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofNanos(200_000);
  private static final int MAX_UNPACED_IN_FLIGHT = 50;

  private final Clients clients;
  private final String topic;
  private final int partitions;
  private final Producer<String, String> producer;
  private final AtomicLong acknowledgedCount = new AtomicLong();
  private final AtomicLongArray sent;
  private final AtomicLongArray acknowledged;
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final Thread sender;
  private final Duration pause;
  private final boolean sharesTopic;
  private volatile boolean finished;

  public CheckedLoad(Clients clients, String topic, int partitions) {
    this(clients, topic, partitions, PAUSE);
  }

  /// @param pause between one number for every partition and the next
  public CheckedLoad(Clients clients, String topic, int partitions, Duration pause) {
    this(clients, retryingProducer(clients), topic, partitions, pause);
  }

  /// @param producer is closed with the load
  public CheckedLoad(
      Clients clients,
      Producer<String, String> producer,
      String topic,
      int partitions,
      Duration pause) {
    this(clients, producer, topic, partitions, pause, false);
  }

  private CheckedLoad(
      Clients clients,
      Producer<String, String> producer,
      String topic,
      int partitions,
      Duration pause,
      boolean sharesTopic) {
    this.sharesTopic = sharesTopic;
    this.clients = clients;
    this.pause = pause;
    this.topic = topic;
    this.partitions = partitions;
    this.sent = new AtomicLongArray(partitions);
    this.acknowledged = new AtomicLongArray(partitions);
    this.producer = producer;
    this.sender = Thread.ofPlatform().name("sender").start(this::send);
  }

  /// Writes without a pause to any partition of a topic that has other writers. Offsets then differ
  /// from numbers, so only [#finish] and [#acknowledgedCount] apply.
  public static CheckedLoad sharing(Clients clients, String topic) {
    return new CheckedLoad(clients, clients.producer(), topic, 1, Duration.ZERO, true);
  }

  private static Producer<String, String> retryingProducer(Clients clients) {
    return clients.producer(
        "delivery.timeout.ms", 300_000,
        "request.timeout.ms", 10_000,
        "reconnect.backoff.ms", 20,
        "reconnect.backoff.max.ms", 200,
        "linger.ms", 1);
  }

  /// How many numbers were acknowledged so far, in all partitions.
  public long acknowledgedCount() {
    return acknowledgedCount.get();
  }

  /// Lets time pass while records flow.
  public void keepSendingFor(Duration duration) {
    long end = System.nanoTime() + duration.toNanos();
    Await.untilTrue("time has passed", () -> System.nanoTime() >= end);
  }

  /// Everything acknowledged by now is there, once, each number at its own offset.
  public void checkAcknowledged() {
    var _ = check(topic, false);
  }

  public void requireNoFailure() {
    assertThat(failures).as("failures of the producer").isEmpty();
  }

  /// Ends sending and waits until all of it is acknowledged.
  ///
  /// @return the number of records
  public long finish() {
    finished = true;
    try {
      sender.join(Duration.ofSeconds(60));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
    producer.flush();
    requireNoFailure();
    return acknowledgedCount();
  }

  /// All that was sent is there, once, in order, and nothing else.
  public void checkAllOnceAndInOrder() {
    checkAll(topic, false);
  }

  /// The same for a topic to which transactions have copied each partition.
  public void checkAllCopiedTo(String copy) {
    checkAll(copy, true);
  }

  private void checkAll(String name, boolean isCopy) {
    assertThat(counts(acknowledged)).as("acknowledged records").isEqualTo(counts(sent));
    assertThat(check(name, isCopy))
        .as("records in the partitions of " + name)
        .isEqualTo(counts(sent));
  }

  @Override
  public void close() {
    finished = true;
    producer.close(Duration.ofSeconds(10));
  }

  private void send() {
    while (!finished) {
      for (int partition = 0; partition < partitions; partition++) {
        int target = partition;
        long number = sent.get(partition);
        try {
          producer.send(
              new ProducerRecord<>(
                  topic, sharesTopic ? null : partition, null, Long.toString(number)),
              (metadata, failure) -> {
                if (failure != null) {
                  failures.add(failure);
                } else {
                  if (!sharesTopic && metadata.offset() != number && metadata.hasOffset()) {
                    failures.add(
                        new IllegalStateException(
                            number + " acknowledged at offset " + metadata.offset()));
                  }
                  acknowledged.set(target, number + 1);
                  acknowledgedCount.incrementAndGet();
                }
              });
        } catch (RuntimeException e) {
          failures.add(e);
          return;
        }
        if (sent.incrementAndGet(partition) % MAX_UNPACED_IN_FLIGHT == 0 && sharesTopic) {
          producer.flush();
        }
      }
      LockSupport.parkNanos(pause.toNanos());
    }
  }

  /// Reads until all numbers are there that are acknowledged now. A wrong record ends the wait.
  ///
  /// @return the number of records in each partition
  private List<Long> check(String name, boolean isCopy) {
    requireNoFailure();
    List<Long> required = counts(acknowledged);
    return Await.until(
        name + " holds the acknowledged numbers, " + required,
        () -> read(name, isCopy),
        found -> IntStream.range(0, partitions).allMatch(i -> found.get(i) >= required.get(i)));
  }

  private List<Long> read(String name, boolean isCopy) {
    String isolation = isCopy ? "read_committed" : "read_uncommitted";
    var byPartition =
        clients.readAll(name, "max.poll.records", 10_000, "isolation.level", isolation).stream()
            .collect(Collectors.groupingBy(ConsumerRecord::partition));
    List<Long> counts = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) {
      var records = byPartition.getOrDefault(partition, List.of());
      assertThat(Ledger.compareNumbers(name + "-" + partition, records, isCopy)).isEmpty();
      counts.add((long) records.size());
    }
    return counts;
  }

  private static List<Long> counts(AtomicLongArray byPartition) {
    return IntStream.range(0, byPartition.length()).mapToObj(byPartition::get).toList();
  }
}
