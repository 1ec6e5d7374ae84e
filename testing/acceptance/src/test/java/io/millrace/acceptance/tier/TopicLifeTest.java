package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.queue.JobQueue;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What operators do with a tiered topic, on three brokers with a folder as their store.
@OnlyMillrace
class TopicLifeTest {

  private static final String CATALOG = "__remote_log_metadata";
  private static final Path DIRECTORY = Suite.scratchDirectory("tier-life");
  private static final Path STORE = DIRECTORY.resolve("store");

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          DIRECTORY.resolve("nodes"),
          Stream.concat(
                  TieredTopic.QUICK.stream(),
                  Stream.of(
                      "tier.store=file:" + STORE,
                      "log.cleaner.backoff.ms=200",
                      "group.share.min.heartbeat.interval.ms=100",
                      "group.share.heartbeat.interval.ms=100",
                      "share.coordinator.state.topic.num.partitions=1",
                      "log.scrub.interval.ms=1000"))
              .toArray(String[]::new));

  private final Clients clients = new Clients(CLUSTER.bootstrap());

  @AfterEach
  void close() {
    clients.close();
  }

  private TieredTopic offloaded(int replicas) {
    TieredTopic topic = new TieredTopic(clients, replicas);
    topic.write();
    topic.transact();
    topic.write();
    topic.awaitOffloaded();
    return topic;
  }

  @Test
  void aShareGroupReadsCommittedRecordsFromTheStore() {
    TieredTopic topic = offloaded(3);
    JobQueue queue = JobQueue.on(clients, topic.name, "share.isolation.level=read_committed");
    assertThat(queue.accept(topic.committed.size()))
        .containsExactlyElementsOf(
            clients.readAll(topic.name, "isolation.level", "read_committed").stream()
                .map(it -> it.value() + "#1")
                .toList());
  }

  @Test
  void offsetsAreFoundOnBothSidesAndRetentionCountsBoth() {
    TieredTopic topic = offloaded(3);
    long local = topic.offset(OffsetSpec.earliestLocal());
    var records = clients.readAll(topic.name, "isolation.level", "read_uncommitted");

    assertThat(topic.offset(OffsetSpec.earliest())).isZero();
    assertThat(topic.offset(OffsetSpec.latestTiered())).isEqualTo(local - 1);
    assertThat(topic.offset(OffsetSpec.earliestPendingUpload())).isEqualTo(local);
    for (int i : new int[] {0, 110, records.size() - 1}) {
      long ms = records.get(i).timestamp();
      long first =
          records.stream()
              .filter(record -> record.timestamp() >= ms)
              .findFirst()
              .orElseThrow()
              .offset();
      // A marker before it may have the same time.
      assertThat(topic.offset(OffsetSpec.forTimestamp(ms)))
          .isBetween(Math.max(0, first - 1), first);
    }

    set(topic.name, "retention.bytes", "2000000");
    long start =
        Await.until("retention", () -> topic.offset(OffsetSpec.earliest()), offset -> offset > 0);
    assertThat(topic.all.tailMap(start)).hasSizeBetween(198, 304);
    Await.until(
        "the oldest objects go",
        () -> files(STORE, topic.name + "/.*\\.log").size(),
        left -> left == 2);
  }

  @Test
  void aNewReplicaCopiesOnlyTheLocalPartAndLeadsWithAllOfIt() throws IOException {
    TieredTopic topic = offloaded(1);
    int next = CLUSTER.partition(topic.name).path("leader").asInt() % 3 + 1;

    get(
        clients
            .admin()
            .alterPartitionReassignments(
                Map.of(topic.partition, Optional.of(new NewPartitionReassignment(List.of(next)))))
            .all());
    Await.untilTrue(
        "the new replica leads",
        () -> CLUSTER.partition(topic.name).path("leader").asInt() == next);

    topic.assertReadable();
    assertThat(
            get(clients
                    .admin()
                    .describeProducers(List.of(topic.partition))
                    .partitionResult(topic.partition))
                .activeProducers())
        .hasSize(3);
    int port = CLUSTER.nodes().get(next - 1).path("metrics_port").asInt();
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .contains(
              "_buildremotelogauxstaterequests_total{topic=\"" + topic.name + "\"} 1",
              "_remotefetchbytes_total{topic=\"" + topic.name);
    }
  }

  @Test
  void rotIsRepairedFromTheStoreWhereNoReplicaHasTheBytes() throws IOException {
    TieredTopic topic = new TieredTopic(clients, 1);
    set(topic.name, "local.retention.bytes", "-2");
    topic.write();
    Await.untilTrue("a copy", () -> topic.offset(OffsetSpec.latestTiered()) > 0);
    Path segment =
        Await.until(
                "the first segment",
                () -> files(CLUSTER.directory(), topic.partition + "/0+\\.log"),
                found -> found.size() == 1)
            .getFirst();
    byte[] sound = Files.readAllBytes(segment);

    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(30_000), 500_000);
    }

    Await.untilTrue("the repair", () -> Arrays.equals(Files.readAllBytes(segment), sound));
    topic.assertReadable();
  }

  @Test
  void aCompactedTopicKeepsTheLastValueOfEachKey() {
    String topic =
        clients.topic(
            "compacted",
            1,
            Map.of(
                "remote.storage.enable",
                "true",
                "cleanup.policy",
                "compact",
                "segment.bytes",
                "1048576",
                "local.retention.ms",
                "200",
                "delete.retention.ms",
                "200",
                "min.cleanable.dirty.ratio",
                "0"));
    try (var producer = clients.producer()) {
      for (int i = 0; i < 300; i++) {
        producer.send(new ProducerRecord<>(topic, "k" + i % 3, i + " ".repeat(10_000)));
      }
      get(producer.send(new ProducerRecord<>(topic, "k1", null)));
    }

    Await.until(
        "compaction",
        () ->
            clients.readAll(topic).stream()
                .map(record -> record.key() + "@" + record.offset())
                .toList(),
        List.of("k0@297", "k2@299")::equals);
    Await.until(
        "the sources go",
        () ->
            files(STORE, topic + "/.*\\.log").stream()
                .mapToLong(file -> file.toFile().length())
                .sum(),
        bytes -> bytes < 30_000);
  }

  @Test
  void tieringIsSwitchedOffAndOnAgain() {
    TieredTopic topic = offloaded(3);
    long local = topic.offset(OffsetSpec.earliestLocal());
    assertThatThrownBy(() -> set(topic.name, "remote.storage.enable", "false"))
        .hasMessageContaining("remote.log.delete.on.disable");

    set(topic.name, "remote.log.delete.on.disable", "true");
    set(topic.name, "remote.storage.enable", "false");
    Await.until(
        "the objects go", () -> files(STORE, "segments/" + topic.name + "/.*"), List::isEmpty);
    assertThat(topic.offset(OffsetSpec.earliest())).isEqualTo(local);

    set(topic.name, "remote.storage.enable", "true");
    topic.trim(local);
    topic.write();
    topic.awaitOffloaded();
    topic.assertReadable();
  }

  @Test
  void theListOfRemoteSegmentsIsGuarded() {
    clients.topic("tiered", 1, Map.of("remote.storage.enable", "true"));
    Await.untilTrue("the list", () -> get(clients.admin().listTopics().names()).contains(CATALOG));
    CLUSTER.awaitMetadata();

    assertThatThrownBy(() -> get(clients.admin().deleteTopics(List.of(CATALOG)).all()))
        .hasMessageContaining("lists all remote segments");
    assertThatThrownBy(() ->
            get(
                clients
                    .admin()
                    .createPartitions(Map.of(CATALOG, NewPartitions.increaseTo(9)))
                    .all()))
        .hasMessageContaining("no longer find");
    assertThatThrownBy(() -> set(CATALOG, "retention.ms", "1000"))
        .hasMessageContaining("retention.ms=-1");
    assertThatThrownBy(() -> set(CATALOG, "remote.storage.enable", "true"))
        .hasMessageContaining("cannot be tiered");
  }

  private void set(String topic, String key, String value) {
    clients.set(new ConfigResource(ConfigResource.Type.TOPIC, topic), key, value);
    CLUSTER.awaitMetadata();
  }

  private static List<Path> files(Path below, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(below)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.toString().matches(".*/" + ending))
          .toList();
    }
  }
}
