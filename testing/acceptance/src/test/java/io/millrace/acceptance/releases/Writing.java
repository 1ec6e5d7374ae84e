package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Few records of every kind. Clients that are still at work when their cluster dies are closed
/// after it, so that their groups keep members and their transactions stay open.
final class Writing implements AutoCloseable {
  /// In the future: brokers forget a producer one day after the time of its last record.
  private static final long START = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();

  /// Records of an open transaction.
  static final int IN_A_TRANSACTION = 3;

  private final Clients clients;
  private final short replicas;
  private final List<Runnable> closing = new ArrayList<>();

  Writing(Clients clients, int replicas) {
    this.clients = clients;
    this.replicas = (short) replicas;
  }

  /// Creates a topic; settings are pairs of key and value.
  void topic(String name, int partitions, String... settings) {
    NewTopic topic = new NewTopic(name, partitions, replicas);
    if (settings.length > 0) {
      Map<String, String> configs = new TreeMap<>();
      for (int i = 0; i < settings.length; i += 2) {
        configs.put(settings[i], settings[i + 1]);
      }
      topic.configs(configs);
    }
    clients.create(topic);
  }

  /// Sends records with headers, one second apart, in batches of several.
  void records(String topic, int partitions, int from, int to, Object... settings) {
    try (Producer<String, String> producer = clients.producer(settings)) {
      send(producer, topic, partitions, from, to);
    }
  }

  /// The same by a producer of the caller's.
  static void send(
      Producer<String, String> producer, String topic, int partitions, int from, int to) {
    List<Future<?>> sent = new ArrayList<>();
    for (int i = from; i < to; i++) {
      ProducerRecord<String, String> record =
          new ProducerRecord<>(
              topic, i % partitions, START + i * 1000L, "key-" + i % 5, "value " + i + " of " + to);
      record.headers().add("number", Integer.toString(i).getBytes(UTF_8));
      sent.add(producer.send(record));
    }
    producer.flush();
    sent.forEach(Clients::get);
  }

  /// Deletes keys of a compacted topic.
  void tombstones(String topic, int at, String... keys) {
    try (Producer<String, String> producer = clients.producer()) {
      for (String key : keys) {
        get(producer.send(new ProducerRecord<>(topic, 0, START + at * 1000L, key, (String) null)));
      }
    }
  }

  void set(ConfigResource.Type type, String name, String key, String value) {
    clients.set(new ConfigResource(type, name), key, value);
  }

  /// A member that has committed its offsets with a note, and stays.
  void group(String name, String protocol, String topic) {
    Consumer<String, String> consumer =
        clients.consumer("group.id", name, "group.protocol", protocol, "max.poll.records", 3);
    closing.add(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    consumer.subscribe(List.of(topic));
    Await.untilTrue(name + " gets records", () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
    consumer.assignment().stream()
        .map(partition -> Map.entry(partition, consumer.position(partition)))
        .forEach(at ->
            consumer.commitSync(
                Map.of(at.getKey(), new OffsetAndMetadata(at.getValue(), "by " + name))));
  }

  /// A committed and an aborted transaction.
  void endedTransactions(String topic) {
    try (Producer<String, String> producer = clients.producer("transactional.id", "ended")) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, topic, 1, 0, 4);
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, topic, 1, 4, 8);
      producer.abortTransaction();
    }
  }

  /// A transaction that is still open when its cluster dies. It also commits an offset of a group
  /// of the same name.
  void openTransaction(String id, String topic) {
    Producer<String, String> producer =
        clients.producer("transactional.id", id, "transaction.timeout.ms", Integer.MAX_VALUE);
    closing.add(() -> producer.close(Duration.ZERO));
    producer.initTransactions();
    producer.beginTransaction();
    send(producer, topic, 1, 0, IN_A_TRANSACTION);
    try (Consumer<String, String> consumer = clients.consumer("group.id", id)) {
      producer.sendOffsetsToTransaction(
          Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(2, "in a transaction")),
          consumer.groupMetadata());
    }
  }

  @Override
  public void close() {
    closing.forEach(Runnable::run);
  }
}
