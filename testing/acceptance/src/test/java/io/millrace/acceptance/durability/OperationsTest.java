package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What operators do to a cluster of three nodes with two log directories each, while numbered
/// records flow: no client sees an error, and nothing is lost.
@OnlyMillrace
class OperationsTest {
  private static final Path DIRECTORY = Suite.scratchDirectory("operations");
  private static final Duration PAUSE = Duration.ofMillis(5);

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          DIRECTORY, "log.dirs=" + DIRECTORY + "/disk-{id}a," + DIRECTORY + "/disk-{id}b");

  private static Clients clients = new Clients("");

  @BeforeAll
  static void open() {
    clients = new Clients(CLUSTER.bootstrap());
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void aFourthBrokerTakesItsShareAndLeaves() throws IOException {
    String topic = topic("shared", 3, 3);
    try (CheckedLoad records = new CheckedLoad(clients, topic, 3, PAUSE);
        NodeProcess fourth = CLUSTER.addBroker(4)) {
      Await.until("broker 4 is there", () -> broker(4), broker -> !broker.isMissingNode());
      assertThat(CLUSTER.millrace("partition", "balance", "--full-percent", "100"))
          .contains("holds more replicas than broker 4")
          .contains("Nothing was changed yet");
      assertThat(broker(4).path("replicas").asInt()).as("advice moves nothing").isZero();
      CLUSTER.millrace("partition", "balance", "--full-percent", "100", "--execute");
      Await.until(
          "broker 4 has replicas, all in sync",
          () -> broker(4),
          it -> it.path("replicas").asInt() > 0 && it.path("in_sync").equals(it.path("replicas")));

      drainWarnsOfTheTrash();
      drainWhileTopicsAreMade();
      fourth.stop();
      Await.until(
          "broker 4 is forgotten",
          () -> CLUSTER.run("broker", "remove", "4"),
          removal -> removal.exitCode() == 0);
      assertThat(broker(4).isMissingNode()).isTrue();
      records.finish();
      records.checkAllOnceAndInOrder();
    }
  }

  private static void drainWarnsOfTheTrash() {
    String topic = Suite.unique("single");
    clients.create(new NewTopic(topic, Map.of(0, List.of(4))));
    clients.produce(1, _ -> new ProducerRecord<>(topic, "only copy"));
    Clients.get(clients.admin().deleteTopics(List.of(topic)).all());
    Await.until(
        "the plan names the entry",
        () -> CLUSTER.run("broker", "drain", "4", "--full-percent", "100").err(),
        it -> it.contains("Only broker 4 has") && it.contains(topic));
  }

  /// What the controller places on the broker before it knows of the cordon has to move, too.
  private static void drainWhileTopicsAreMade() throws IOException {
    List<String> made = new ArrayList<>();
    try (Program.Running drain =
        Millrace.command(
                "broker",
                "drain",
                "4",
                "--full-percent",
                "100",
                "--execute",
                "-b",
                CLUSTER.bootstrap(),
                "--timeout",
                "60")
            .start()) {
      while (drain.isAlive()) {
        made.add(topic("landing", 1, 3));
      }
      drain.awaitEnd(Duration.ofSeconds(1)).expectSuccess();
    }
    Await.untilAsserted(
        "broker 4 is empty", () -> assertThat(broker(4).path("replicas").asInt()).isZero());
    Clients.get(clients.admin().deleteTopics(made).all());
  }

  /// Missing where it is not registered, or fenced.
  private static JsonNode broker(int id) throws IOException {
    for (JsonNode broker : CLUSTER.jsonLines("broker", "list")) {
      if (broker.path("id").asInt() == id && !broker.path("state").asText().equals("fenced")) {
        return broker;
      }
    }
    return MissingNode.getInstance();
  }

  @Test
  void aReplicaMovesToAnotherDirectory() throws IOException {
    String topic = topic("moving", 1, 3);
    TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
    try (CheckedLoad records = new CheckedLoad(clients, topic, 1, PAUSE)) {
      records.keepSendingFor(Duration.ofSeconds(2));
      String from = directoryOf(replica);
      String to = from.endsWith("a") ? from.replaceAll("a$", "b") : from.replaceAll("b$", "a");
      Path plan = DIRECTORY.resolve(topic + ".plan");
      Files.writeString(
          plan,
          "{\"version\":1,\"partitions\":[{\"topic\":\""
              + topic
              + "\",\"partition\":0,\"replicas\":[1,2,3],\"log_dirs\":[\""
              + to
              + "\",\"any\",\"any\"]}]}");
      String[] tool = {
        "--bootstrap-server",
        CLUSTER.bootstrap(),
        "--reassignment-json-file",
        plan.toString(),
        "--execute"
      };
      KafkaTool.REASSIGN_PARTITIONS.run(tool).expectSuccess();
      tool[tool.length - 1] = "--verify";
      Await.until(
          "the move is verified",
          () -> KafkaTool.REASSIGN_PARTITIONS.run(tool).expectSuccess().out(),
          out -> out.contains(topic + "-0-1 completed successfully"));
      assertThat(directoryOf(replica)).isEqualTo(to);

      cordon(from);
      assertThatThrownBy(
              () -> Clients.get(clients.admin().alterReplicaLogDirs(Map.of(replica, from)).all()))
          .isInstanceOf(InvalidReplicaAssignmentException.class);
      cordon("");
      records.finish();
      records.checkAllOnceAndInOrder();
    }
  }

  private static String directoryOf(TopicPartitionReplica replica) {
    return Clients.at(
            Clients.get(clients.admin().describeReplicaLogDirs(List.of(replica)).all()), replica)
        .getCurrentReplicaLogDir();
  }

  private static void cordon(String directory) {
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
    AlterConfigOp change =
        new AlterConfigOp(
            new ConfigEntry("cordoned.log.dirs", directory),
            directory.isEmpty() ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
    clients.alter(broker, change);
  }

  @Test
  void aThrottleLastsAsLongAsItsReassignment() throws IOException {
    String slow = topic("throttled", 1, 1);
    String quick = topic("quick", 1, 1);
    clients.produce(150, _ -> new ProducerRecord<>(slow, "x".repeat(100_000)));
    int leader = CLUSTER.partition(slow).path("leader").asInt();
    String target = "" + (leader % 3 + 1);
    String operatorRate = "leader.replication.throttled.rate";
    CLUSTER.millrace("config", "set", "broker", target, operatorRate + "=777");
    reassign(slow, target, "--throttle", "3", "--no-wait");
    reassign(slow, target, "--throttle", "2", "--no-wait");
    awaitThrottle(slow, "0:" + target + ":2");
    execute("move", slow, "--from", "" + leader, "--to", target, "--throttle", "4", "--no-wait");
    awaitThrottle(slow, "0:" + target + ":4");
    execute("reassign", slow, "--replication-factor", "1", "--throttle", "1", "--no-wait");

    reassign(quick, "1,2,3", "--throttle", "100000000");
    CLUSTER.millrace("partition", "cancel", quick);

    assertThat(CLUSTER.millrace("partition", "status")).contains(slow + "-0").contains("adding");
    assertThat(settings("topic", slow)).contains("0:" + target + ":1");
    assertThat(settings("topic", quick)).doesNotContain("throttled");

    CLUSTER.millrace("partition", "cancel", slow);
    assertThat(CLUSTER.partition(slow).path("replicas").toString()).isEqualTo("[" + leader + "]");
    Await.until(
        "the throttle ends", () -> settings("topic", slow), it -> !it.contains("throttled"));
    assertThat(settings("broker", target)).containsPattern(operatorRate + ".*777");
    CLUSTER.millrace("config", "unset", "broker", target, operatorRate);
  }

  @Test
  void aLowerReplicationFactorIsReviewedAndKeepsTheLeader() throws IOException {
    String topic = topic("lowered", 1, 3);
    int leader = CLUSTER.partition(topic).path("leader").asInt();

    assertThat(CLUSTER.run("partition", "reassign", topic, "--replication-factor", "1").err())
        .contains("fewer replicas");
    assertThat(CLUSTER.partition(topic).path("replicas")).hasSize(3);

    execute("reassign", topic, "--replication-factor", "1");
    Await.untilTrue(
        "one replica is left", () -> CLUSTER.partition(topic).path("replicas").size() == 1);
    assertThat(CLUSTER.partition(topic).path("replicas").toString()).isEqualTo("[" + leader + "]");
  }

  @Test
  void cancelRemovesKafkasThrottleOfACompletedReassignment() {
    String topic = topic("leftover", 2, 3);
    String sources = "leader.replication.throttled.replicas=0:1,1:1";
    String destinations = "follower.replication.throttled.replicas=0:2,1:2";
    CLUSTER.millrace("config", "set", "topic", topic, sources, destinations);
    CLUSTER.millrace("config", "set", "broker", "2", "follower.replication.throttled.rate=999");

    CLUSTER.millrace("partition", "cancel", topic + ":0");
    Await.until(
        "only the other partition is named",
        () -> settings("topic", topic),
        it -> it.contains("replicas=1:1") && it.contains("replicas=1:2"));
    Await.until("the rate is removed", () -> settings("broker", "2"), it -> !it.contains("=999"));
  }

  private static void reassign(String topic, String replicas, String... options) {
    var words = Stream.of("reassign", topic, "--replicas", replicas);
    execute(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  private static void execute(String... words) {
    var command = Stream.concat(Stream.of("partition"), Stream.of(words));
    CLUSTER.millrace(Stream.concat(command, Stream.of("--execute")).toArray(String[]::new));
  }

  private static void awaitThrottle(String topic, String entry) {
    Await.until(
        "the throttle is " + entry, () -> settings("topic", topic), it -> it.contains(entry));
  }

  private static String settings(String type, String name) {
    return CLUSTER.millrace("config", "describe", type, name);
  }

  private static String topic(String what, int partitions, int replicas) {
    String name = Suite.unique(what);
    clients.create(new NewTopic(name, partitions, (short) replicas));
    return name;
  }
}
