package io.millrace.acceptance.links;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each mistake is refused with its reason, or loses nothing.
@OnlyMillrace
class OperatorMistakesTest {
  @AutoClose private static final NodeProcess EAST = Linking.node();
  @AutoClose private static final NodeProcess WEST = Linking.node();

  @BeforeAll
  static void start() {
    WEST.withRemote("self", WEST.bootstrap());
    Linking.startPair(EAST, WEST);
  }

  private static String mirroredTopic() {
    String topic = EAST.clients().topic("orders", 1);
    Topics.write(EAST.clients(), topic, "kept", 2);
    Linking.mirror(WEST, topic);
    Topics.awaitEqual(EAST.clients(), WEST.clients(), topic);
    return topic;
  }

  private static void assertRefused(NodeProcess cluster, String command, String reason) {
    Program.Ended result = cluster.run(command + " --execute");
    assertThat(result.exitCode()).as(result.toString()).isIn(1, 2);
    assertThat(result.err()).containsPattern(reason);
  }

  @Test
  void aLinkToItselfOrToAnUnknownRemote() {
    assertRefused(WEST, "link create self", "itself|this cluster");
    assertRefused(WEST, "link create typo", "no remote 'typo'");
  }

  @Test
  void droppingALeaseThatDoesNotExist() {
    assertThat(Linking.execute(WEST, "drop-lease typo")).contains("No topic");
  }

  @Test
  void aRebootstrapRuleThatMatchesNoClient() {
    assertRefused(WEST, "config set broker default rebootstrap.listeners=CONTROLLER", "PLAINTEXT");
    assertRefused(WEST, "config set broker default rebootstrap.principals=alice", "User:NAME");
  }

  @Test
  void failoverAtTheSourceAndThenTwiceAtTheMirror() {
    String topic = mirroredTopic();
    assertRefused(EAST, "link failover " + topic, "has the mirror");

    Linking.execute(WEST, "failover " + topic);
    Topics.write(WEST.clients(), topic, "west", 1);
    JsonNode epoch = WEST.json("link status " + topic).path("epoch");
    assertThat(Linking.execute(WEST, "failover " + topic)).contains("already");

    assertThat(WEST.json("link status " + topic).path("epoch")).isEqualTo(epoch);
    Topics.awaitEqual(WEST.clients(), EAST.clients(), topic);
    assertThat(Topics.values(WEST.clients(), topic)).containsExactly("kept-0", "kept-1", "west-0");
  }

  @Test
  void failoverOnBothSidesKeepsOrReportsEveryRecord() {
    String topic = mirroredTopic();
    failOverWithoutTheTail(topic, EAST, WEST, "east");
    failOverWithoutTheTail(topic, WEST, EAST, "west");

    Topics.write(EAST.clients(), topic, "last", 1);
    Topics.awaitEqual(EAST.clients(), WEST.clients(), topic);
    assertThat(Topics.values(EAST.clients(), topic)).containsExactly("kept-0", "kept-1", "last-0");
    EAST.awaitOutput("link report " + topic, "6 records in side topics; the report is complete");
  }

  private static void failOverWithoutTheTail(
      String topic, NodeProcess primary, NodeProcess mirror, String prefix) {
    Linking.execute(mirror, "pause " + topic);
    mirror.awaitOutput("health", "link " + topic + " is paused");
    List<String> tail = Topics.write(primary.clients(), topic, prefix, 3);
    assertThat(Linking.execute(mirror, "failover " + topic)).contains("warning");
    mirror.awaitOutput("link report " + topic, "is complete");
    assertThat(Topics.values(primary.clients(), topic + ".diverged")).isEqualTo(tail);
  }

  @Test
  void aTopicThatIsCreatedAgainAtTheSource() {
    String topic = mirroredTopic();
    EAST.run("topic delete " + topic).expectSuccess();
    EAST.run("topic create " + topic + " -p 1").expectSuccess();
    Topics.write(EAST.clients(), topic, "other", 5);

    WEST.awaitOutput("link status " + topic, "FAILED");
    WEST.awaitOutput("health", "has stopped mirroring 1 topic");
    assertThat(Topics.values(WEST.clients(), topic)).containsExactly("kept-0", "kept-1");
  }

  @Test
  void linksInBothDirectionsFormNoLoop() {
    String topic = EAST.clients().topic("active", 1);
    WEST.run("topic create " + topic + " -p 1").expectSuccess();
    List<String> east = Topics.write(EAST.clients(), topic, "east", 2);
    List<String> west = Topics.write(WEST.clients(), topic, "west", 2);
    Linking.execute(WEST, "create from-east --remote peer --prefix east. --topics *" + topic);
    Await.until("the mirror", () -> Topics.values(WEST.clients(), "east." + topic), east::equals);
    Linking.execute(EAST, "create from-west --remote peer --prefix west. --topics *" + topic);
    Await.until("the mirror", () -> Topics.values(EAST.clients(), "west." + topic), west::equals);

    assertThat(get(EAST.clients().admin().listTopics().names()))
        .filteredOn(it -> it.endsWith(topic))
        .containsOnly(topic, "west." + topic);
  }

  @Test
  void aSharedBucketAndThenTheWrongClusterBehindAName(@TempDir Path bucket) {
    try (var source = Linking.node();
        var mirror = Linking.node()) {
      source.with("tier.store", "file:" + bucket.resolve("shared"));
      mirror.with("tier.store", "file:" + bucket.resolve("shared"));
      Linking.startPair(source, mirror);
      String topic = source.clients().topic("orders", 1, Map.of("remote.storage.enable", "true"));
      List<String> values = Topics.write(source.clients(), topic, "kept", 2);
      assertRefused(mirror, "link create peer", "tier.store");

      mirror.stop();
      mirror.with("tier.store", "file:" + bucket.resolve("own"));
      mirror.serve();
      Linking.mirror(mirror, topic);
      Topics.awaitEqual(source.clients(), mirror.clients(), topic);

      EAST.run("topic create " + topic + " -p 1").expectSuccess();
      Topics.write(EAST.clients(), topic, "foreign", 5);
      mirror.stop();
      mirror.withRemote("peer", EAST.bootstrap()).serve();
      String wrongId = get(EAST.clients().admin().describeCluster().clusterId());
      mirror.awaitOutput("link status", wrongId);
      assertRefused(mirror, "link reverse " + topic, wrongId);
      assertThat(Topics.values(mirror.clients(), topic)).isEqualTo(values);
    }
  }
}
