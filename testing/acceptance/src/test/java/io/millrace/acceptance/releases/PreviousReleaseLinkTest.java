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
import java.time.Duration;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Nodes of earlier releases and of Kafka, linked with a node of today's build.
@OnlyMillrace
class PreviousReleaseLinkTest {
  /// Release 0.5.
  private static final Release TOO_OLD = Release.of("98f1fa0e");

  @AutoClose
  private final TestCluster old =
      TestCluster.combined(1, "PLAINTEXT", "CONTROLLER").staticQuorum("CONTROLLER");

  private final Clients source = old.clients();

  @AutoClose
  private final NodeProcess mirror = Linking.node().withRemote("old", source.bootstrap());

  @Test
  void aReleaseThatIsTooOldIsNamedAsASourceAndAsABroker() throws IOException {
    old.start(software(TOO_OLD));
    mirror.with("controller.quorum.voters", "1@" + mirror.controller()).serve();
    assertThat(write(source, source.topic("orders", 1))).isZero();
    assertRefused("create old", "too old");

    try (var _ = startBroker(software(TOO_OLD))) {
      Await.until(
          "the error",
          Duration.ofMinutes(2),
          mirror::output,
          it -> it.contains("Nodes [2] run a release before 0.8"));
    }
  }

  @Test
  void aKafkaBrokerCannotBePartOfAMirror() throws IOException {
    old.start(Software.MILLRACE);
    mirror.with("controller.quorum.voters", "1@" + mirror.controller()).serve();
    String topic = source.topic("orders", 1);
    assertThat(write(source, topic)).isZero();
    Linking.execute(mirror, "create old");
    awaitFirstRecord(topic);

    try (var _ = startBroker(Software.KAFKA)) {
      Await.until("the refusal", mirror::output, it -> it.contains("Broker 2 cannot join"));
    }
    Linking.execute(mirror, "promote old");
    assertThat(write(mirror.clients(), topic)).isOne();

    try (var _ = startBroker(Software.KAFKA)) {
      mirror.awaitOutput("link status old", "nodes [2]");
      assertRefused("create second --remote old", "nodes [2]");
    }
  }

  @Test
  void theLatestReleaseSwitchesInBothDirections() throws IOException {
    old.node(1)
        .withRemote("new", mirror.bootstrap())
        .with("offsets.topic.replication.factor", 1)
        .start(software(Release.latest()));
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

  private NodeProcess startBroker(Software software) {
    return NodeProcess.temporary()
        .with("node.id", 2)
        .with("process.roles", "broker")
        .with("controller.quorum.voters", "1@" + mirror.controller())
        .listeners("PLAINTEXT")
        .startedWith("--cluster-id", get(mirror.clients().admin().describeCluster().clusterId()))
        .start(software);
  }

  private static Software software(Release release) throws IOException {
    return Software.millrace(ReleaseBuild.classPath(release));
  }
}
