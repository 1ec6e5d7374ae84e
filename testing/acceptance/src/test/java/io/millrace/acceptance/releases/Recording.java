package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.ecosystem.DatabaseServer;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.migration.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

/// Records what one commit writes and answers: run by name (`-Dtest=Recording`), with that commit's
/// launcher in `millrace.command` and its short hash in `release`. `CONTRIBUTING.md` has the whole
/// command.
class Recording {
  private final Release release = Release.of(System.getProperty("release", "unnamed"));

  /// Fills in what the commands of `commands.txt` answer.
  @Test
  void commands() throws IOException {
    Path file = release.file("commands.txt");
    LocalCluster node = CommandLineTest.node(release);
    node.start();
    try {
      List<Step> answered = CommandLineTest.answer(release, node, Step.read(file));
      Files.writeString(file, Step.write(file, answered));
    } finally {
      node.stop();
    }
  }

  @Test
  void names() throws IOException {
    LocalCluster node = LocalCluster.ofOne(Suite.scratchDirectory("names"));
    node.start();
    try {
      Files.write(release.file("options.txt"), Names.options(Names.commands()));
      Files.write(release.file("metrics.txt"), Names.metrics(node));
      Files.write(release.file("settings.txt"), Names.settings(node));
    } finally {
      node.stop();
    }
  }

  /// Which values its settings accept. `ReleasedSettingsTest` reads that.
  @Test
  void values() throws IOException {
    Path probe =
        Suite.basedir()
            .resolve(
                "../../commands/cli/src/test/java/io/millrace/cli/reference/SettingProbe.java");
    String libraries = Millrace.libraries().resolve("*").toString();
    Program.ofJava(libraries, probe.toString(), release.file("values.txt").toString())
        .within(Duration.ofMinutes(5))
        .run()
        .expectSuccess();
  }

  /// A node with everything, killed.
  @Test
  void oneNode() throws IOException {
    try (TestCluster cluster =
            Stored.startNew(
                Stored.oneNode()
                    .with("log.cleaner.backoff.ms", "100")
                    .with("log.flush.start.offset.checkpoint.interval.ms", "100"));
        Writing writing = new Writing(cluster.clients(), 1)) {
      for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
        writing.topic("codec-" + codec, 2);
        writing.records("codec-" + codec, 2, 0, 12, "compression.type", codec, "linger.ms", 50);
      }
      writing.topic("recompressed", 1, "compression.type", "zstd", "max.message.bytes", "2000000");
      writing.records("recompressed", 1, 0, 6, "compression.type", "gzip", "linger.ms", 50);
      writing.topic("segments", 1, "segment.ms", "1000");
      writing.records("segments", 1, 0, 6, "batch.size", 0);
      writing.topic("stamped", 1, "message.timestamp.type", "LogAppendTime");
      writing.records("stamped", 1, 0, 4, "enable.idempotence", false);
      writing.topic("gone", 1);
      writing.records("gone", 1, 0, 4);
      get(cluster.clients().admin().deleteTopics(List.of("gone")).all());
      compacted(cluster, writing);
      trimmed(cluster, writing);
      writing.set(ConfigResource.Type.BROKER, "", "log.segment.delete.delay.ms", "77777");
      writing.set(ConfigResource.Type.BROKER, "1", "message.max.bytes", "2222222");
      writing.set(ConfigResource.Type.GROUP, "consumer", "consumer.session.timeout.ms", "50000");

      writing.group("classic", "classic", "codec-gzip");
      writing.group("consumer", "consumer", "codec-zstd");
      streams(cluster);
      cluster.clients().commit("simple", new TopicPartition("segments", 0), 3);
      writing.topic("ended", 1);
      writing.endedTransactions("ended");
      writing.topic("open", 1);
      writing.records("open", 1, 0, 3);
      writing.openTransaction("to-commit", "open");
      writing.openTransaction("to-abort", "open");
      writing.records("open", 1, 3, 6);
      Stored.save(cluster, release, "one-node", () -> cluster.node(1).kill());
    }
  }

  private static void compacted(TestCluster cluster, Writing writing) throws IOException {
    writing.topic(
        "compacted",
        1,
        "cleanup.policy",
        "compact",
        "segment.ms",
        "1000",
        "min.cleanable.dirty.ratio",
        "0.01",
        "delete.retention.ms",
        Long.toString(Long.MAX_VALUE));
    writing.records("compacted", 1, 0, 20, "batch.size", 200, "linger.ms", 50);
    writing.tombstones("compacted", 20, "key-1", "key-2");
    writing.records("compacted", 1, 21, 23);
    Await.until(
        "the topic is compacted",
        () -> cluster.clients().readAll("compacted").size(),
        size -> size <= 7);
  }

  private static void trimmed(TestCluster cluster, Writing writing) {
    writing.topic("trimmed", 1);
    writing.records("trimmed", 1, 0, 10);
    TopicPartition partition = new TopicPartition("trimmed", 0);
    cluster.clients().trim(partition, 4);
    Stored.awaitStoredStart(cluster, "trimmed 0 4");
  }

  /// A group of the streams protocol (KIP-1071), with a changelog.
  private static void streams(TestCluster cluster) {
    Path state = Suite.scratchDirectory("streams");
    Properties properties = new Properties();
    properties.put("application.id", "streams");
    properties.put("bootstrap.servers", cluster.clients().bootstrap());
    properties.put("group.protocol", "streams");
    properties.put("default.key.serde", Serdes.StringSerde.class);
    properties.put("default.value.serde", Serdes.StringSerde.class);
    properties.put("commit.interval.ms", "100");
    properties.put("num.stream.threads", "1");
    properties.put("state.dir", state.toString());
    properties.put("auto.offset.reset", "earliest");
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("codec-lz4").groupByKey().count(Materialized.as("counts"));
    KafkaStreams streams = new KafkaStreams(builder.build(), properties);
    streams.start();
    Admin admin = cluster.clients().admin();
    Await.until(
        "all is counted",
        () ->
            get(
                    admin
                        .listStreamsGroupOffsets(
                            Map.of("streams", new ListStreamsGroupOffsetsSpec()))
                        .partitionsToOffsetAndMetadata("streams"))
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum(),
        sum -> sum == 12);
    streams.close(Duration.ofSeconds(30));
    Suite.delete(state);
  }

  /// Three replicas of which one was killed early, so that the others have a newer leader epoch and
  /// more records.
  @Test
  void threeNodes() throws IOException {
    try (TestCluster cluster = Stored.startNew(Stored.threeNodes());
        Writing writing = new Writing(cluster.clients(), 3)) {
      writing.topic("replicated", 3);
      writing.records("replicated", 3, 0, 12);
      writing.group("classic", "classic", "replicated");
      writing.group("consumer", "consumer", "replicated");
      NodeProcess third = cluster.node(3);
      third.kill();
      writing.records("replicated", 3, 12, 18, "compression.type", "zstd", "linger.ms", 50);
      third.start();
      third.awaitBrokers(3);
      writing.records("replicated", 3, 18, 24);
      writing.topic("open", 1);
      writing.openTransaction("to-commit", "open");
      writing.openTransaction("to-abort", "open");
      cluster.node(2).kill();
      writing.records("replicated", 3, 24, 30, "compression.type", "lz4", "linger.ms", 50);
      Stored.save(
          cluster,
          release,
          "three-nodes",
          () -> {
            cluster.node(3).stop();
            cluster.node(1).stop();
          });
    }
  }

  @Test
  void powerCut() throws IOException {
    try (TestCluster cluster = PowerCut.cluster()) {
      // The power is cut at once, before a background flush. So the contents are read afterwards.
      PowerCut.cutPower(cluster, PowerCut.write(cluster, release));
      Archive.pack(cluster.logDirs(), release.file(PowerCut.NAME + ".zip"));
      Archive.pack(List.of(Stored.store(cluster)), release.file("store.zip"));
      cluster.with("log.cleaner.backoff.ms", "3600000").serve();
      assertThat(Stored.read(cluster, "synced")).hasSize(PowerCut.SYNCED_RECORDS);
      release.writeJson(PowerCut.NAME + ".json", Contents.of(cluster.clients()));
    }
  }

  @Test
  void recovery() throws IOException {
    try (TestCluster cluster = RecoveryData.cluster(release)) {
      RecoveryData.record(cluster, release);
    }
  }

  @Test
  void links() throws IOException {
    try (var clusters = new LinkedClusters()) {
      clusters.record(release);
    }
  }

  @Test
  void mesh() throws IOException {
    try (var clusters = new MeshedClusters()) {
      clusters.record(release);
    }
  }

  @Test
  void initialized() throws IOException {
    try (var cluster = new InitializedCluster()) {
      cluster.record(release);
    }
  }

  @Test
  void regionalQueue() throws IOException {
    try (TestCluster cluster = Stored.startNew(RegionalQueue.cluster("eu", "us", "ap"))) {
      RegionalQueue.write(cluster);
      Stored.save(
          cluster,
          release,
          RegionalQueue.NAME,
          () -> List.of(3, 2, 1).forEach(id -> cluster.node(id).kill()));
    }
  }

  @Test
  void throttledMove() throws IOException {
    try (TestCluster cluster = Stored.startNew(Stored.threeNodes())) {
      ThrottledMove.write(cluster);
      List.of(3, 2, 1).forEach(id -> cluster.node(id).kill());
      Archive.pack(cluster.logDirs(), release.file(ThrottledMove.NAME + ".zip"));
    }
  }

  @Test
  void captures() throws IOException {
    try (var postgres = DatabaseServer.postgres();
        var mariaDb = DatabaseServer.mariaDb();
        var captures = new Captures(release, postgres, mariaDb)) {
      release.writeJson(Captures.FILE, captures.record());
    }
  }

  @Test
  void chart() throws IOException {
    Files.copy(
        ChartValuesTest.chart().resolve("values.yaml"),
        release.file(ChartValuesTest.DEFAULTS),
        StandardCopyOption.REPLACE_EXISTING);
    Files.write(release.file(ChartValuesTest.RENDERED), ChartValuesTest.render(release));
  }
}
