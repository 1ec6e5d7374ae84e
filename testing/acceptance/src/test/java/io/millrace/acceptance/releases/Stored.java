package io.millrace.acceptance.releases;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.migration.Contents;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;

/// Saves and opens the data of clusters. Each node has two log directories. Ports and paths are new
/// each time. One node alone has its voter in the metadata log (KIP-853). Three nodes have their
/// voters in their properties: voters in the metadata log would need their old ports.
final class Stored {
  private static final int NEVER = Integer.MAX_VALUE;

  private Stored() {}

  private static TestCluster nodes(int size) {
    var cluster = new TestCluster();
    IntStream.rangeClosed(1, size).forEach(id -> cluster.add(id, NodeProcess.single(2)));
    // What was written long ago is not to expire, and open transactions wait for the test.
    return cluster
        .with("log.retention.ms", -1)
        .with("offsets.retention.minutes", NEVER)
        .with("transactional.id.expiration.ms", NEVER)
        .with("transaction.max.timeout.ms", NEVER)
        .with("transaction.abort.timed.out.transaction.cleanup.interval.ms", NEVER)
        .with("log.message.timestamp.after.max.ms", Long.MAX_VALUE);
  }

  static TestCluster oneNode() {
    return nodes(1);
  }

  static TestCluster threeNodes() {
    return nodes(3)
        .staticQuorum("CONTROLLER")
        .with("min.insync.replicas", 2)
        .with("offsets.topic.replication.factor", 3)
        .with("transaction.state.log.replication.factor", 3)
        .with("transaction.state.log.min.isr", 2);
  }

  /// Formats and starts a new cluster, which soon has a snapshot of its metadata.
  static TestCluster startNew(TestCluster cluster) {
    if (cluster.nodes().size() > 1) {
      String id = Uuid.randomUuid().toString();
      cluster.nodes().forEach(node -> node.startedWith("--cluster-id", id));
    }
    return cluster.with("metadata.log.max.record.bytes.between.snapshots", 2000).serve();
  }

  /// Records what the cluster serves, stops it with `end`, and packs its directories.
  static void save(TestCluster cluster, Release release, String name, Closeable end)
      throws IOException {
    release.writeJson(name + ".json", Contents.of(cluster.clients()));
    end.close();
    Archive.pack(cluster.logDirs(), release.file(name + ".zip"));
  }

  /// Starts on saved directories, and asserts that the cluster serves the recorded contents.
  static void open(TestCluster cluster, Release release, String name) throws IOException {
    Archive.unpack(release.file(name + ".zip"), cluster.logDirs());
    cluster.with("log.cleaner.backoff.ms", "3600000").serve();
    if (cluster.nodes().size() > 1) {
      PreferredLeaders.await(cluster.clients().admin());
    }
    Contents.same(
        "today's build", lasting(Contents.of(cluster.clients())), lasting(release.contents(name)));
  }

  /// Without producers that are known by the end of a transaction only: they are forgotten after a
  /// day.
  private static SortedMap<String, List<String>> lasting(SortedMap<String, List<String>> contents) {
    SortedMap<String, List<String>> lasting = new TreeMap<>();
    contents.forEach((heading, lines) ->
        lasting.put(
            heading, lines.stream().filter(line -> !line.endsWith("sequence -1")).toList()));
    return lasting;
  }

  /// Log start offsets are checkpointed only periodically, so a kill could lose this line.
  static void awaitStoredStart(TestCluster cluster, String line) {
    awaitCheckpoint(cluster, "log-start-offset-checkpoint", line);
  }

  /// Waits until some log directory has the line in this checkpoint file.
  static void awaitCheckpoint(TestCluster cluster, String file, String line) {
    Await.untilTrue(
        file + " has " + line,
        () -> {
          StringBuilder all = new StringBuilder();
          for (Path directory : cluster.logDirs()) {
            all.append(Files.readString(directory.resolve(file)));
          }
          return all.toString().contains(line);
        });
  }

  /// Writes two records in one batch.
  static void append(TestCluster cluster, String topic) {
    new Writing(cluster.clients(), cluster.nodes().size())
        .records(topic, 1, 100, 102, "linger.ms", 10_000);
  }

  /// The committed records; none if the topic does not exist.
  static List<ConsumerRecord<String, String>> read(TestCluster cluster, String topic) {
    return cluster
        .clients()
        .readAll(topic, "isolation.level", "read_committed", "allow.auto.create.topics", false);
  }

  /// The folder for a cluster's remote store. The nodes have their own directories.
  static Path store(TestCluster cluster) {
    return cluster.directory();
  }
}
