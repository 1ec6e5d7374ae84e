package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LinkedNode;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes of the last release without links, as a link's source and in its mirror cluster.
@OnlyMillrace
@Tag("long")
class PreviousReleaseLinkTest {
  private static final String SOURCE_ID = "MkU3OEVBNTcwNTJENDM2Qg";

  @TempDir private static Path directory;
  @AutoClose private final Clients source = new Clients(freeAddress());

  @AutoClose
  private final LinkedNode mirror = new LinkedNode().withRemote("old", source.bootstrap());

  @Test
  void canBeASourceButNotPartOfAMirror() throws IOException {
    String store = "file:" + directory.resolve("bucket");
    try (var _ = startSource(store)) {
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
      assertRefused("reverse old", "an earlier release");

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

  private Program.Running startSource(String store) throws IOException {
    String controller = freeAddress();
    return start(
        1,
        SOURCE_ID,
        controller,
        "process.roles=broker,controller",
        "listeners=PLAINTEXT://" + source.bootstrap() + ",CONTROLLER://" + controller,
        "tier.store=" + store);
  }

  private Program.Running startBroker() throws IOException {
    return start(
        2,
        get(mirror.clients().admin().describeCluster().clusterId()),
        mirror.node.controller(),
        "process.roles=broker",
        "listeners=PLAINTEXT://" + freeAddress());
  }

  private static Program.Running start(
      int id, String clusterId, String controller, String... settings) throws IOException {
    Path home = Files.createTempDirectory(directory, "node");
    Path properties =
        Files.writeString(
            home.resolve("server.properties"),
            String.join(
                "\n",
                "node.id=" + id,
                "log.dirs=" + home.resolve("data"),
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters=1@" + controller,
                String.join("\n", settings)));
    return Program.ofJava(
            ReleaseBuild.classPath(Release.of("8f32e8e5")),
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
