package io.millrace.acceptance.durability;

import static io.millrace.acceptance.harness.Software.KAFKA;
import static io.millrace.acceptance.harness.Software.MILLRACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Restored, replaced and copied disks.
@OnlyMillrace
class NodeIdentityTest {
  private final List<NodeProcess> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    nodes.forEach(NodeProcess::close);
  }

  @Test
  void aNewProducerLosesNothingAfterTheMetadataIsRestored() throws IOException {
    NodeProcess node = node(1).serve(MILLRACE);
    String topic = node.clients().topic("orders", 1);
    Path backup = metadata(node).resolveSibling("backup");
    copy(metadata(node), backup);
    produce(node, topic);
    node.kill();

    Suite.delete(metadata(node));
    copy(backup, metadata(node));
    node.serve(MILLRACE);
    produce(node, topic);

    assertThat(node.clients().readAll(topic)).hasSize(400);
  }

  @Test
  void aTopicThatTheBackupLacksIsRecoveredAsTheManualSays() throws IOException {
    NodeProcess node = node(1).serve(MILLRACE);
    Path backup = metadata(node).resolveSibling("backup");
    copy(metadata(node), backup);
    var topics = List.of(new NewTopic("later", 1, (short) 1));
    Clients.get(node.clients().admin().createTopics(topics).all());
    produce(node, "later");
    node.stop();
    Suite.delete(metadata(node));
    copy(backup, metadata(node));
    node.serve(MILLRACE);

    Clients.get(node.clients().admin().createTopics(topics).all());
    assertThat(node.clients().readAll("later")).isEmpty();
    node.stop();
    Path data = node.logDirs().getFirst();
    Path folder = data.resolve("later-0");
    list(folder, "[!p]*").forEach(Suite::delete);
    for (Path file : list(list(data, "later-0.*-stray").getFirst(), "0*")) {
      Files.copy(file, folder.resolve(file.getFileName()));
    }
    node.serve(MILLRACE);
    produce(node, "later");

    assertThat(node.clients().readAll("later")).hasSize(400);
  }

  @Test
  void staticVotersSurviveACopyANewDiskAndANewFormation() throws IOException {
    List<NodeProcess> all = List.of(node(1), node(2), node(3));
    String voters = "1@%s,2@%s,3@%s".formatted(all.stream().map(NodeProcess::controller).toArray());
    all.forEach(node -> node.with("controller.quorum.voters", voters));
    start(all);
    NodeProcess survivor = all.getLast();
    survivor.clients().create(new NewTopic("orders", Map.of(0, List.of(3))));
    produce(survivor, "orders");

    NodeProcess copy = node(3).with("controller.quorum.voters", voters);
    copy(metadata(survivor), metadata(copy));
    copy(survivor.logDirs().getFirst(), copy.logDirs().getFirst());
    expectRefusal(copy, "already running at " + survivor.bootstrap());
    produce(survivor, "orders");

    survivor.stop();
    Suite.delete(metadata(survivor));
    survivor.startedWith("--cluster-id", "reused", "--no-initial-controllers").start(MILLRACE);
    survivor.awaitBrokers(3).stop();

    List<NodeProcess> others = all.subList(0, 2);
    others.forEach(NodeIdentityTest::loseDisks);
    start(others);
    expectRefusal(survivor, "formed again under the same cluster id");

    others.forEach(NodeIdentityTest::loseDisks);
    others.forEach(node -> node.startedWith("--cluster-id", "reused", "--no-initial-controllers"));
    start(all);
    assertThat(survivor.clients().readAll("orders")).hasSize(400);
  }

  @Test
  void anExistingClusterGetsAnIncarnationThatSurvivesARollbackToKafka() throws IOException {
    NodeProcess node =
        NodeProcess.single(1).with("metadata.log.max.record.bytes.between.snapshots", "1");
    nodes.add(node);
    node.formattedByKafka().serve(KAFKA).stop();
    node.serve(MILLRACE).stop();
    Path marker = node.logDirs().getFirst().resolve(".millrace_cluster");
    String incarnation = Files.readString(marker).split(" ", -1)[0];
    assertThat(Uuid.fromString(incarnation)).isNotEqualTo(Uuid.ZERO_UUID);

    node.serve(KAFKA).stop();
    Files.delete(marker);
    node.serve(MILLRACE).stop();

    assertThat(marker).content().startsWith(incarnation);
  }

  private NodeProcess node(int id) {
    NodeProcess node = NodeProcess.single(1).startedWith("--cluster-id", "reused");
    nodes.add(node);
    return node.with("node.id", "" + id).with("metadata.log.dir", metadata(node).toString());
  }

  private static List<Path> list(Path directory, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(found::add);
    }
    return found;
  }

  private static Path metadata(NodeProcess node) {
    return node.logDirs().getFirst().resolveSibling("metadata");
  }

  private static void start(List<NodeProcess> cluster) {
    cluster.forEach(node -> node.start(MILLRACE));
    cluster.forEach(node -> node.awaitBrokers(cluster.size()));
  }

  private static void loseDisks(NodeProcess node) {
    node.kill();
    Suite.delete(metadata(node));
    node.logDirs().forEach(Suite::delete);
  }

  private static void expectRefusal(NodeProcess node, String message) {
    Program.Ended ended = node.startInVain();
    assertThat(ended.exitCode()).isNotZero();
    assertThat(ended.out() + ended.err()).contains(message);
  }

  private static void produce(NodeProcess node, String topic) {
    node.clients().produce(200, i -> new ProducerRecord<>(topic, "record " + i));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Suite.walk(from)) {
      for (Path file : files.toList()) {
        try {
          Files.copy(file, to.resolve(from.relativize(file)));
        } catch (NoSuchFileException e) {
          // The running node has renamed a temporary file.
        }
      }
    }
  }
}
