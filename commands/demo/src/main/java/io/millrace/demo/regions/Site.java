package io.millrace.demo.regions;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.link.LinkClient;
import io.millrace.toolkit.CommandFailure;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// The demo's clients of one region's cluster.
final class Site implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int PARTITIONS = 3;

  record Stored(int partition, long offset, long timestamp, String order) {}

  final String bootstrap;
  final LinkClient links;
  private final Admin admin;

  Site(String bootstrap) {
    this.bootstrap = bootstrap;
    this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    this.links = new LinkClient(new ManagementClient(admin, (int) TIMEOUT.toMillis()));
  }

  String clusterId() {
    return Futures.get(admin.describeCluster().clusterId());
  }

  void createTopics(List<String> topics) {
    Futures.get(
        admin
            .createTopics(
                topics.stream().map(it -> new NewTopic(it, PARTITIONS, (short) 1)).toList())
            .all());
  }

  /// The high watermarks.
  Map<TopicPartition, Long> endOffsets(String topic) {
    var latest =
        IntStream.range(0, PARTITIONS)
            .boxed()
            .collect(
                Collectors.toMap(it -> new TopicPartition(topic, it), _ -> OffsetSpec.latest()));
    return Futures.get(admin.listOffsets(latest).all()).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().offset()));
  }

  /// Reads the committed records, and waits for them until it has reached `ends`.
  Set<Stored> read(Map<TopicPartition, Long> ends) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    Set<Stored> records = new HashSet<>();
    long startNs = System.nanoTime();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(ends.keySet());
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          throw CommandFailure.failed("cannot read up to " + ends + " from " + bootstrap, "");
        }
        consumer
            .poll(Duration.ofMillis(50))
            .forEach(it ->
                records.add(new Stored(it.partition(), it.offset(), it.timestamp(), it.value())));
      }
    }
    return records;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
