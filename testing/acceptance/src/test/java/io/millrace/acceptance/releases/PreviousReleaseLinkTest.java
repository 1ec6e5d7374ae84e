package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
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

  @TempDir private static Path directory;

  @AutoClose
  private final TestCluster old =
      TestCluster.combined(1, "PLAINTEXT", "CONTROLLER").staticQuorum("CONTROLLER");

  private final Clients source = old.clients();

  @AutoClose
  private final NodeProcess mirror = Linking.node().withRemote("old", source.bootstrap());

  @Test
  void aReleaseWithoutLinksCanBeASourceButNotPartOfAMirror() throws IOException {
    String store = "file:" + directory.resolve("bucket");
    old.with("tier.store", store).start(software(WITHOUT_LINKS));
    mirror.with("controller.quorum.voters", "1@" + mirror.controller()).with("tier.store", store);
    mirror.serve();
    String topic = source.topic("orders", 1);
    assertThat(write(source, topic)).isZero();
    assertRefused("create old", "same tier.store");

    Linking.execute(mirror, "create old --exclude-settings remote.storage.enable");
    awaitFirstRecord(topic);
    assertRefused("reverse old", "a release before 0.3");

    try (var _ = startBroker()) {
      Await.until("the refusal", mirror::output, it -> it.contains("Broker 2 cannot join"));
    }
    Linking.execute(mirror, "promote old");
    assertThat(write(mirror.clients(), topic)).isOne();

    try (var _ = startBroker()) {
      mirror.awaitOutput("link status old", "nodes [2]");
      assertRefused("create second --remote old", "nodes [2]");
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.StoredLinksTest#releases")
  void aReleaseWithLinksSwitchesInBothDirections(Release release) throws IOException {
    old.node(1)
        .withRemote("new", mirror.bootstrap())
        .with("offsets.topic.replication.factor", 1)
        .start(software(release));
    mirror.serve();
    String topic = source.topic("orders", 1);
    assertThat(write(source, topic)).isZero();
    Linking.execute(mirror, "create old");
    awaitFirstRecord(topic);

    Linking.execute(mirror, "reverse old");
    assertThat(write(mirror.clients(), topic)).isOne();
    Await.untilTrue("the release mirrors", () -> source.readAll(topic).size() == 2);

    Linking.execute(old, "reverse old");
    assertThat(write(source, topic)).isEqualTo(2);
    Await.untilTrue("today's build mirrors", () -> mirror.clients().readAll(topic).size() == 3);
  }

  /// A switch is refused while the status lists the topic, but its first fetch is still to come.
  private void awaitFirstRecord(String topic) {
    mirror.awaitOutput("link status old", topic);
    Await.untilTrue("the record is mirrored", () -> mirror.clients().readAll(topic).size() == 1);
  }

  /// The command can reach a broker without links, whose refusal names no nodes.
  private void assertRefused(String change, String reason) {
    Program.Ended result =
        Await.until(
            "a response from today's build",
            () -> mirror.run("link " + change + " --execute"),
            it -> !it.err().contains("does not support links"));
    assertThat(result.exitCode()).as(result.toString()).isIn(1, 2);
    assertThat(result.err()).contains(reason);
  }

  private static long write(Clients clients, String topic) {
    try (var producer = clients.producer()) {
      return get(producer.send(new ProducerRecord<>(topic, "value"))).offset();
    }
  }

  private NodeProcess startBroker() throws IOException {
    return NodeProcess.temporary()
        .with("node.id", 2)
        .with("process.roles", "broker")
        .with("controller.quorum.voters", "1@" + mirror.controller())
        .listeners("PLAINTEXT")
        .startedWith("--cluster-id", get(mirror.clients().admin().describeCluster().clusterId()))
        .start(software(WITHOUT_LINKS));
  }

  private static Software software(Release release) throws IOException {
    return Software.millrace(ReleaseBuild.classPath(release));
  }
}
