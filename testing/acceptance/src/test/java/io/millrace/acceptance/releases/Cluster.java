package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.NodeInPlace;
import io.millrace.acceptance.harness.NodeInPlace.Software;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.migration.Contents;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;

/// Nodes with two log directories each, whose data may come from another commit. Ports and paths
/// are new each time. One node alone has its voter in the metadata log (KIP-853). Three nodes have
/// their voters in their properties: voters in the metadata log would need their old ports.
final class Cluster implements AutoCloseable {
  private static final String NEVER = Integer.toString(Integer.MAX_VALUE);

  private final List<NodeInPlace> nodes;

  private Cluster(int size) {
    nodes = IntStream.range(0, size).mapToObj(_ -> new NodeInPlace(2)).toList();
    // What was written long ago is not to expire, and open transactions wait for the test.
    with("log.retention.ms", "-1");
    with("offsets.retention.minutes", NEVER);
    with("transactional.id.expiration.ms", NEVER);
    with("transaction.max.timeout.ms", NEVER);
    with("transaction.abort.timed.out.transaction.cleanup.interval.ms", NEVER);
    with("log.message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
  }

  static Cluster ofOne() {
    return new Cluster(1);
  }

  static Cluster ofThree() {
    Cluster cluster = new Cluster(3);
    String voters =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> id + "@" + cluster.node(id).controller())
            .collect(Collectors.joining(","));
    cluster.with("controller.quorum.voters", voters);
    cluster.with("min.insync.replicas", "2");
    cluster.with("offsets.topic.replication.factor", "3");
    cluster.with("transaction.state.log.replication.factor", "3");
    cluster.with("transaction.state.log.min.isr", "2");
    for (int id = 1; id <= 3; id++) {
      cluster.node(id).with("node.id", Integer.toString(id));
    }
    return cluster;
  }

  /// Sets a property of all nodes.
  Cluster with(String key, String value) {
    nodes.forEach(node -> node.with(key, value));
    return this;
  }

  /// Formats the directories on the first start, as one new cluster that soon has a snapshot of its
  /// metadata.
  Cluster asNew() {
    with("metadata.log.max.record.bytes.between.snapshots", "2000");
    if (nodes.size() > 1) {
      String id = Uuid.randomUuid().toString();
      nodes.forEach(node -> node.startedWith("--cluster-id", id));
    }
    return this;
  }

  Cluster start() {
    nodes.forEach(node -> node.begin(Software.MILLRACE));
    nodes.forEach(node -> node.awaitAnswer(nodes.size()));
    return this;
  }

  /// Records what the cluster serves, stops it with `end`, and packs its directories.
  void save(Release release, String name, Closeable end) throws IOException {
    release.writeJson(name + ".json", Contents.of(clients()));
    end.close();
    Archive.pack(logDirs(), release.file(name + ".zip"));
  }

  /// Starts on saved directories, and asserts that the cluster serves the recorded contents.
  void open(Release release, String name) throws IOException {
    Archive.unpack(release.file(name + ".zip"), logDirs());
    with("log.cleaner.backoff.ms", "3600000").start();
    if (nodes.size() > 1) {
      PreferredLeaders.await(clients().admin());
    }
    Contents.same(
        "today's build", lasting(Contents.of(clients())), lasting(release.contents(name)));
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

  /// Runs a command that must succeed, and returns its output.
  String run(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(more));
    words.addAll(List.of("--timeout", "60", "-b", node(1).bootstrap()));
    return Commands.run(words).expectSuccess().out();
  }

  /// Repeats a command until it succeeds and prints `text`.
  void awaitOutput(String line, String text) {
    Await.untilAsserted(line, () -> assertThat(run(line)).contains(text));
  }

  /// Log start offsets are checkpointed only periodically, so a kill could lose this line.
  void awaitStoredStart(String line) {
    awaitCheckpoint("log-start-offset-checkpoint", line);
  }

  /// Waits until some log directory has the line in this checkpoint file.
  void awaitCheckpoint(String file, String line) {
    Await.untilTrue(
        file + " has " + line,
        () -> {
          StringBuilder all = new StringBuilder();
          for (Path directory : logDirs()) {
            all.append(Files.readString(directory.resolve(file)));
          }
          return all.toString().contains(line);
        });
  }

  /// Writes two records in one batch.
  void append(String topic) {
    new Writing(clients(), nodes.size()).records(topic, 1, 100, 102, "linger.ms", 10_000);
  }

  /// The committed records; none if the topic does not exist.
  List<ConsumerRecord<String, String>> read(String topic) {
    return clients()
        .readAll(topic, "isolation.level", "read_committed", "allow.auto.create.topics", false);
  }

  NodeInPlace node(int id) {
    return nodes.get(id - 1);
  }

  Clients clients() {
    return node(1).clients();
  }

  List<Path> logDirs() {
    return nodes.stream().flatMap(node -> node.logDirs().stream()).toList();
  }

  @Override
  public void close() {
    nodes.forEach(NodeInPlace::close);
  }
}
