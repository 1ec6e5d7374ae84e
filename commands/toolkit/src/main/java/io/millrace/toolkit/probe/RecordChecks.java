package io.millrace.toolkit.probe;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes a record to each partition when asked, and reads them on a thread of its own. Several
/// probes can share a topic: each reads only the records with its own key.
final class RecordChecks implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);

  private final String topic;
  private final String key = Uuid.randomUuid().toString();
  private final Measurements measurements;
  private final Consumer<Exception> errors;
  private final List<PendingRecords> partitions = new CopyOnWriteArrayList<>();
  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;
  private volatile boolean isClosed;

  RecordChecks(
      Map<String, Object> client,
      String topic,
      Measurements measurements,
      Consumer<Exception> errors) {
    this.topic = topic;
    this.measurements = measurements;
    this.errors = errors;
    Map<String, Object> config = new HashMap<>(Map.of("linger.ms", 0, "batch.size", 1_024));
    config.putAll(client);
    config.put("max.block.ms", 0); // The schedule must not wait for the producer.
    config.put("metadata.max.age.ms", 10_000); // It finds added partitions.
    config.put("auto.offset.reset", "earliest");
    config.put("allow.auto.create.topics", false);
    config.keySet().removeAll(Set.of("group.id", "enable.auto.commit", "transactional.id"));
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    // A waiting fetch delays a partition that has just moved to the same broker.
    config.putIfAbsent("fetch.max.wait.ms", 300);
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    Thread.ofPlatform().name("probe-consumer").daemon().start(this::consume);
  }

  void send(long dueNs) {
    Map<Integer, Integer> leaders = leaders();
    // Even a topic without metadata has a partition whose checks fail.
    while (partitions.size() < Math.max(1, leaders.size())) {
      partitions.add(new PendingRecords(measurements));
    }
    for (int partition = 0;
        partition < (leaders.isEmpty() ? partitions.size() : leaders.size());
        partition++) {
      PendingRecords pending = partitions.get(partition);
      PendingRecords.Sent sent = pending.add(leaders.getOrDefault(partition, -1), dueNs);
      if (!leaders.isEmpty()) {
        producer.send(
            new ProducerRecord<>(topic, partition, key, Long.toString(sent.sequence)),
            (stored, error) -> {
              if (error == null) {
                pending.onAcknowledged(sent, stored.offset(), System.nanoTime());
              } else {
                errors.accept(error);
              }
            });
      }
    }
  }

  /// By partition, as far as the producer knows.
  private Map<Integer, Integer> leaders() {
    Map<Integer, Integer> leaders = new HashMap<>();
    try {
      producer
          .partitionsFor(topic)
          .forEach(it -> leaders.put(it.partition(), it.leader() == null ? -1 : it.leader().id()));
    } catch (TimeoutException _) {
      // The producer has requested the metadata.
    } catch (KafkaException e) {
      errors.accept(e);
    }
    return leaders;
  }

  private void consume() {
    while (!isClosed) {
      try {
        assignWrittenPartitions();
        if (consumer.assignment().isEmpty()) {
          LockSupport.parkNanos(POLL.toNanos());
          continue;
        }
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          if (key.equals(record.key())) {
            partitions
                .get(record.partition())
                .onRead(Long.parseLong(record.value()), record.offset(), System.nanoTime());
          }
        }
      } catch (KafkaException | NumberFormatException e) {
        errors.accept(e);
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }

  private void assignWrittenPartitions() {
    Set<TopicPartition> assigned = new HashSet<>(consumer.assignment());
    for (int i = 0; i < partitions.size() && assigned.size() < partitions.size(); i++) {
      var partition = new TopicPartition(topic, i);
      long offset = partitions.get(i).firstOffset();
      if (offset >= 0 && assigned.add(partition)) {
        consumer.assign(assigned);
        consumer.seek(partition, offset);
      }
    }
  }

  boolean hasReadEachPartition() {
    return !partitions.isEmpty() && partitions.stream().allMatch(it -> it.position() >= 0);
  }

  /// The consumer's position in the first partition, for commits.
  Map<TopicPartition, OffsetAndMetadata> position() {
    long offset = partitions.isEmpty() ? 0 : Math.max(0, partitions.getFirst().position());
    return Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
  }

  @Override
  public void close() {
    isClosed = true;
    producer.close(Duration.ZERO);
  }
}
