package io.millrace.acceptance.queue;

import static io.millrace.acceptance.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A topic and a share group that starts at its beginning.
public record JobQueue(Clients clients, String topic, String group) {
  /// Broker settings that shorten joins and allow short locks.
  public static final Map<String, String> QUICK =
      Map.of(
          "group.share.min.heartbeat.interval.ms",
          "100",
          "group.share.heartbeat.interval.ms",
          "100",
          "group.share.min.session.timeout.ms",
          "1000",
          "group.share.assignment.interval.ms",
          "0",
          "group.share.min.record.lock.duration.ms",
          "1000",
          "share.coordinator.state.topic.num.partitions",
          "3",
          "offsets.topic.num.partitions",
          "3",
          "transaction.state.log.num.partitions",
          "1");

  static final Duration POLL = Duration.ofMillis(50);

  static Broker broker() {
    Broker broker = Broker.judged();
    QUICK.forEach(broker::with);
    return broker;
  }

  static JobQueue create(Clients clients, String... settings) {
    return on(clients, clients.topic("jobs", 1), settings);
  }

  /// The group id has a colon, which also separates the parts of a coordinator key.
  public static JobQueue on(Clients clients, String topic, String... settings) {
    return new JobQueue(clients, topic, Suite.unique("mail:workers"))
        .set("share.auto.offset.reset=earliest")
        .set(settings);
  }

  /// @param settings of the group, each `key=value`
  JobQueue set(String... settings) {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    for (String setting : settings) {
      ConfigEntry entry = new ConfigEntry(setting.split("=", 2)[0], setting.split("=", 2)[1]);
      clients.alter(resource, new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
      Await.until(
          setting,
          () ->
              get(clients.admin().describeConfigs(List.of(resource)).all())
                  .get(resource)
                  .get(entry.name())
                  .value(),
          entry.value()::equals);
    }
    return this;
  }

  /// Creates a dead-letter topic for the group, and returns its name.
  String withDeadLetters() {
    String letters =
        clients.topic("dlq.jobs", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    set("errors.deadletterqueue.topic.name=" + letters);
    return letters;
  }

  TopicPartition partition() {
    return new TopicPartition(topic, 0);
  }

  /// Sends one compressed batch. Each record has a key and a header.
  JobQueue send(String... values) {
    try (var producer = clients.producer("linger.ms", 10_000, "compression.type", "lz4")) {
      for (String value : values) {
        var record = new ProducerRecord<>(topic, 0, "key-" + value, value);
        record.headers().add("trace", value.getBytes(UTF_8));
        producer.send(record);
      }
    }
    return this;
  }

  public ShareConsumer<String, String> worker(Object... configs) {
    ShareConsumer<String, String> worker = clients.shareConsumer(group, configs);
    worker.subscribe(List.of(topic));
    return worker;
  }

  /// The first poll that returns records.
  static List<ConsumerRecord<String, String>> next(ShareConsumer<String, String> worker) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    Await.until("a delivery", () -> worker.poll(POLL), it -> !it.isEmpty()).forEach(records::add);
    return records;
  }

  static void commit(ShareConsumer<?, ?> worker) {
    assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
  }

  /// Acknowledges at least `count` deliveries with a new worker, and returns each as
  /// `value#deliveryCount`.
  public List<String> work(int count, Function<String, AcknowledgeType> outcome) {
    List<String> seen = new ArrayList<>();
    try (var worker = worker()) {
      while (seen.size() < count) {
        for (var record : next(worker)) {
          seen.add(record.value() + "#" + record.deliveryCount().orElseThrow());
          worker.acknowledge(record, outcome.apply(record.value()));
        }
        commit(worker);
      }
    }
    return seen;
  }

  public List<String> accept(int count) {
    return work(count, _ -> AcknowledgeType.ACCEPT);
  }

  Map<TopicPartition, SharePartitionOffsetInfo> offsets() {
    return get(
        clients
            .admin()
            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(group));
  }

  long lag() {
    return offsets().values().stream()
        .mapToLong(it -> it.lag().orElseThrow())
        .reduce(Long::sum)
        .orElseThrow();
  }

  void awaitLag(long expected) {
    Await.until("a lag of " + expected, this::lag, lag -> lag == expected);
  }

  List<ConsumerRecord<String, String>> awaitRecords(String in, int count) {
    return Await.until(
        count + " records in " + in, () -> clients.readAll(in), it -> it.size() >= count);
  }

  /// Omits the topic id, which Kafka does not write.
  static Map<String, String> headers(ConsumerRecord<?, ?> record) {
    Map<String, String> headers = new LinkedHashMap<>();
    record.headers().forEach(it -> headers.put(it.key(), new String(it.value(), UTF_8)));
    headers.remove("__dlq.errors.topic.id");
    return headers;
  }
}
