package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LinkedNode;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes of earlier releases, linked with a node of today's build.
@OnlyMillrace
class PreviousReleaseLinkTest {
  private static final Release WITHOUT_LINKS = Release.of("8f32e8e5");
  private static final String SOURCE_ID = "MkU3OEVBNTcwNTJENDM2Qg";

  @TempDir private static Path directory;
  @AutoClose private final Clients source = new Clients(freeAddress());

  @AutoClose
  private final LinkedNode mirror = new LinkedNode().withRemote("old", source.bootstrap());

  @Test
  void aReleaseWithoutLinksCanBeASourceButNotPartOfAMirror() throws IOException {
    String store = "file:" + directory.resolve("bucket");
    try (var _ = startSource(WITHOUT_LINKS, "tier.store=" + store)) {
      mirror
          .node
          .with("controller.quorum.voters", "1@" + mirror.node.controller())
          .with("tier.store", store);
      mirror.start();
      String topic = source.topic("orders", 1);
      assertThat(write(source, topic)).isZero();
      assertRefused("create old", "same tier.store");

      mirror.execute("create old --exclude-settings remote.storage.enable");
      mirror.awaitOutput("link status old", topic);
      assertRefused("reverse old", "a release before 0.3");

      try (var _ = startBroker()) {
        Await.until("the refusal", mirror.node::output, it -> it.contains("Broker 2 cannot join"));
      }
      mirror.execute("promote old");
      assertThat(write(mirror.clients(), topic)).isOne();

      try (var _ = startBroker()) {
        mirror.awaitOutput("link status old", "nodes [2]");
        assertRefused("create second --remote old", "nodes [2]");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.StoredLinksTest#releases")
  void aReleaseWithLinksSwitchesInBothDirections(Release release) throws IOException {
    try (var _ =
        startSource(
            release,
            "link.remote.new.bootstrap.servers=" + mirror.node.bootstrap(),
            "offsets.topic.replication.factor=1")) {
      mirror.start();
      String topic = source.topic("orders", 1);
      assertThat(write(source, topic)).isZero();
      mirror.execute("create old");
      mirror.awaitOutput("link status old", topic);

      mirror.execute("reverse old");
      assertThat(write(mirror.clients(), topic)).isOne();
      Await.untilTrue("the release mirrors", () -> source.readAll(topic).size() == 2);

      Commands.run(
              List.of(
                  "link", "reverse", "old", "--execute", "--timeout=60", "-b", source.bootstrap()))
          .expectSuccess();
      assertThat(write(source, topic)).isEqualTo(2);
      Await.untilTrue("today's build mirrors", () -> mirror.clients().readAll(topic).size() == 3);
    }
  }

  private void assertRefused(String change, String reason) {
    Program.Ended result = mirror.run("link " + change + " --execute");
    assertThat(result.exitCode()).as(result.toString()).isIn(1, 2);
    assertThat(result.err()).contains(reason);
  }

  private static long write(Clients clients, String topic) {
    try (var producer = clients.producer()) {
      return get(producer.send(new ProducerRecord<>(topic, "value"))).offset();
    }
  }

  private Program.Running startSource(Release release, String... settings) throws IOException {
    String controller = freeAddress();
    return start(
        release,
        1,
        SOURCE_ID,
        controller,
        "process.roles=broker,controller",
        "listeners=PLAINTEXT://" + source.bootstrap() + ",CONTROLLER://" + controller,
        String.join("\n", settings));
  }

  private Program.Running startBroker() throws IOException {
    return start(
        WITHOUT_LINKS,
        2,
        get(mirror.clients().admin().describeCluster().clusterId()),
        mirror.node.controller(),
        "process.roles=broker",
        "listeners=PLAINTEXT://" + freeAddress());
  }

  private static Program.Running start(
      Release release, int id, String clusterId, String controller, String... settings)
      throws IOException {
    Path properties =
        new NodeProcess(Files.createTempDirectory(directory, "node"))
            .with("node.id", id)
            .with("controller.quorum.voters", "1@" + controller)
            .with(String.join("\n", settings))
            .writeProperties();
    return Program.ofJava(
            ReleaseBuild.classPath(release),
            "io.millrace.cli.Main",
            "start",
            "-c",
            properties.toString(),
            "--cluster-id",
            clusterId)
        .start();
  }

  private static String freeAddress() {
    return "127.0.0.1:" + FreePorts.chooseOne();
  }
}
