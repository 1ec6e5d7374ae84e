package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// A node with the data of format 2: a journal, a tiered store, users, ACLs and quotas.
final class PowerCut {
  static final String NAME = "power-cut";
  static final List<String> TIERED = List.of("plain", "compacted", "encrypted");

  static final int SYNCED_RECORDS = 30;

  private PowerCut() {}

  static TestCluster cluster() {
    TestCluster cluster = Stored.oneNode();
    String listeners =
        "PLAINTEXT://"
            + cluster.node(1).bootstrap()
            + ",SASL_PLAINTEXT://"
            + cluster.node(1).address("SASL");
    return cluster
        .with("listeners", listeners + ",CONTROLLER://" + cluster.node(1).controller())
        .with("advertised.listeners", listeners)
        .with(
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
        .with("sasl.enabled.mechanisms", "SCRAM-SHA-256")
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS")
        .with("tier.store", Stored.store(cluster).toUri().toString())
        .with("rlmm.config.remote.log.metadata.topic.num.partitions", "2")
        .with("remote.log.manager.task.interval.ms", "100")
        .with("log.retention.check.interval.ms", "100");
  }

  /// The releases that have such data; a source of parameters.
  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  static Path keys(Release release) {
    return release.file("files/tier.keys");
  }

  static TestCluster encrypting(TestCluster cluster, Release release) {
    return cluster.with("tier.encryption.key.file", keys(release).toString());
  }

  /// Clients that authenticate as the recorded user.
  static Clients alice(TestCluster cluster, Release release) throws IOException {
    String password = Files.readString(release.file("files/password.txt")).strip();
    return new Clients(
        cluster.node(1).address("SASL"),
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=alice password=\"%s\";"
                .formatted(password)));
  }

  /// Starts a new node and writes all data.
  ///
  /// @return the size of the synced topic's segment before the records that the journal holds
  static long write(TestCluster cluster, Release release) throws IOException {
    Stored.startNew(
        cluster.with("log.cleaner.backoff.ms", "100").with("log.initial.task.delay.ms", "0"));
    Writing writing = new Writing(cluster.clients(), 1);
    cluster.succeed(
        "user add alice --mechanism SCRAM-SHA-256 --password-file",
        release.file("files/password.txt").toString());
    cluster.succeed("acl allow alice read topic plain");
    cluster.succeed("quota set user alice producer_byte_rate=1234567");

    tiered(writing, "plain", "delete");
    writing.records("plain", 1, 0, 3, "batch.size", 0);
    writing.endedTransactions("plain");
    writing.records("plain", 1, 20, 30, "batch.size", 0);
    awaitLocalStart(cluster, "plain", 18);
    tiered(writing, "compacted", "compact");
    writing.records("compacted", 1, 0, 20, "batch.size", 0);
    writing.tombstones("compacted", 20, "key-1", "key-2");
    writing.records("compacted", 1, 23, 25);
    awaitLocalStart(cluster, "compacted", 20);
    Await.until(
        "the topic is compacted",
        () -> cluster.clients().readAll("compacted").size(),
        size -> size <= 7);

    cluster.node(1).stop();
    encrypting(cluster, release).serve();
    tiered(writing, "encrypted", "delete");
    writing.records("encrypted", 1, 0, 10, "batch.size", 0);
    awaitLocalStart(cluster, "encrypted", 8);

    writing.topic("synced", 1, "flush.messages", "1");
    writing.records("synced", 1, 0, 3, "batch.size", 0);
    Path journal = syncedSegment(cluster).getParent().resolveSibling(".millrace_journal");
    Await.untilTrue("the journal exists", () -> Files.exists(journal));
    writing.records("synced", 1, 3, 10, "batch.size", 0);
    long durableBytes = Files.size(syncedSegment(cluster));
    writing.records("synced", 1, 10, SYNCED_RECORDS, "batch.size", 0);
    return durableBytes;
  }

  /// Kills the node and leaves the files as a power cut does: another boot id, and a segment
  /// without the bytes that were only in the page cache.
  static void cutPower(TestCluster cluster, long durableBytes) throws IOException {
    cluster.node(1).kill();
    Path checkpoint =
        syncedSegment(cluster).getParent().resolveSibling("recovery-point-offset-checkpoint");
    assertThat(Files.exists(checkpoint) ? Files.readString(checkpoint) : "")
        .as("a background flush has made the segment durable; record again")
        .doesNotContainPattern("synced 0 (?!10\\b)\\d\\d");
    try (FileChannel segment = FileChannel.open(syncedSegment(cluster), StandardOpenOption.WRITE)) {
      segment.truncate(durableBytes);
    }
    for (Path directory : cluster.logDirs()) {
      Path note = directory.resolve(".millrace_boot");
      Files.writeString(note, Files.readString(note).replaceFirst("boot.id=.*", "boot.id=earlier"));
    }
  }

  private static void tiered(Writing writing, String topic, String policy) {
    writing.topic(
        topic,
        1,
        "remote.storage.enable",
        "true",
        "cleanup.policy",
        policy,
        "segment.ms",
        "1000",
        "local.retention.bytes",
        "1",
        "min.cleanable.dirty.ratio",
        "0.01",
        "delete.retention.ms",
        Long.toString(Long.MAX_VALUE));
  }

  private static void awaitLocalStart(TestCluster cluster, String topic, long offset) {
    TopicPartition partition = new TopicPartition(topic, 0);
    Await.until(
        topic + " is remote",
        () -> cluster.clients().offset(partition, OffsetSpec.earliestLocal()),
        start -> start >= offset);
  }

  private static Path syncedSegment(TestCluster cluster) {
    return cluster.logDirs().stream()
        .map(directory -> directory.resolve("synced-0/00000000000000000000.log"))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow();
  }
}
