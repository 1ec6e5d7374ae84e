package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.BrokerClient;
import io.millrace.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The command line, the console and the metrics give the same answers about one cluster.
class AgreementTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final List<KafkaConsumer<byte[], byte[]>> MEMBERS = new ArrayList<>();

  private static ManagedNode node;
  private static JsonNode top;

  @BeforeAll
  static void createGroups(@TempDir Path dir) throws Exception {
    node = new ManagedNode(dir);
    node.createTopic("trimmed", 1);
    node.produce("trimmed", 0, 1_000, Duration.ZERO);
    node.commit("expired", "trimmed", 0, 100);
    node.run("millrace topic trim trimmed --to-offset -1 --execute");

    // The largest lag and the oldest record are in different partitions.
    node.createTopic("orders", 2);
    node.produce("orders", 0, 50, Duration.ZERO);
    node.produce("orders", 1, 2, HOUR);
    node.commit("late", "orders", 0, 0);
    node.commit("late", "orders", 1, 0);
    join("classic");
    join("consumer");
    joinStreamsGroup();

    try (var _ = node.addBroker()) {
      var topic = new NewTopic("split", Map.of(0, List.of(1), 1, List.of(2)));
      node.admin.createTopics(List.of(topic)).all().get();
      node.produce("split", 0, 7, Duration.ZERO);
      node.commit("leaderless", "split", 0, 0);
      node.commit("leaderless", "split", 1, 0);
    }
    node.awaitBrokers(1);
    top = node.json("millrace top --once --interval 1");
  }

  /// Joins a group that is named after its protocol, and commits nothing.
  private static void join(String protocol) {
    Map<String, Object> settings = node.connection();
    settings.putAll(
        Map.of(
            "group.id",
            protocol,
            "group.protocol",
            protocol,
            "fetch.max.wait.ms",
            50,
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest"));
    var member =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    MEMBERS.add(member);
    member.subscribe(List.of("orders"));
    assertThat(member.poll(Duration.ofMinutes(1))).isNotEmpty();
  }

  private static void joinStreamsGroup() throws Exception {
    var subtopology =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of("orders"));
    var join =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId("streams")
            .setMemberId("member")
            .setProcessId("process")
            .setRebalanceTimeoutMs(600_000)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of())
            .setTopology(
                new StreamsGroupHeartbeatRequestData.Topology()
                    .setSubtopologies(List.of(subtopology)));
    var broker = new Node(1, "127.0.0.1", node.port);
    try (var client = new BrokerClient(node.connection(), 60_000)) {
      ManagedNode.await(() -> {
        var response =
            client
                .ask(
                    Map.of(broker, new StreamsGroupHeartbeatRequest.Builder(join)),
                    StreamsGroupHeartbeatResponse.class)
                .get(broker)
                .data();
        assertThat(response.errorCode()).as(response.toString()).isZero();
        return response.activeTasks() != null && !response.activeTasks().isEmpty();
      });
    }
  }

  @AfterAll
  static void stop() {
    MEMBERS.forEach(KafkaConsumer::close);
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "expired, 900, 900, true",
    "classic, 52, 0, true",
    "consumer, 52, 0, true",
    "streams, 52, 0, true",
    "leaderless, 7, 0, false"
  })
  void lagIsTheSameEverywhere(String group, long lag, long expired, boolean complete)
      throws Exception {
    CommandRun run = node.run("millrace group lag --json " + group);
    JsonNode command = new ObjectMapper().readTree(run.out());
    JsonNode console = consoleRow(group);
    JsonNode inTop = row(top.get("groups"), "group", group);

    assertThat(
            List.of(
                command.get("lag").asLong(),
                inTop.get("lag").asLong(),
                console.get("behind").asLong(),
                node.metric("kafka_consumergroup_lag", group).getSum()))
        .containsOnly(lag);
    assertThat(
            List.of(
                command.get("expired").asLong(),
                console.get("expired").asLong(),
                node.metric("millrace_consumergroup_expired_records", group).getMax()))
        .containsOnly(expired);
    assertThat(
            List.of(
                run.status() == 0,
                command.get("lag_complete").asBoolean(),
                inTop.get("lag_complete").asBoolean(),
                console.get("complete").asBoolean(),
                node.metric("millrace_consumergroup_unknown_lag_partitions", group).getMax() == 0))
        .containsOnly(complete);
  }

  @Test
  void theConsoleWarnsOfExpiredRecords() throws Exception {
    assertThat(consoleRow("expired").get("reason").asText()).contains("900 records", "deleted");
  }

  @Test
  void theDelayIsTheAgeOfTheOldestUnreadRecord() throws Exception {
    assertThat(
            List.of(
                row(top.get("groups"), "group", "late").get("behind_ms").asLong(),
                consoleRow("late").get("behindMs").asLong(),
                node.metric("kafka_consumer_lag_millis", "late").getMax()))
        .allSatisfy(
            ms -> assertThat(Duration.ofMillis(ms)).isCloseTo(HOUR, Duration.ofMinutes(10)));
  }

  @Test
  void bytesOutIncludeConsumersThatNeverCommit() throws Exception {
    var command = new FutureTask<>(() -> node.json("millrace top --once --interval 1"));
    Thread.ofVirtual().start(command);
    var consumer = MEMBERS.getFirst();
    ManagedNode.await(() -> {
      consumer.seekToBeginning(consumer.assignment());
      consumer.poll(Duration.ofMinutes(1));
      return consoleTopic("orders").path("out").asDouble() > 0 && command.isDone();
    });

    assertThat(
            row(command.get().get("topics"), "topic", "orders")
                .get("bytes_out_per_second")
                .asDouble())
        .isPositive();
    assertThat(node.metric("kafka_server_brokertopicmetrics_bytesout_total", "orders").getSum())
        .isPositive();
  }

  @Test
  void theTopicListCountsRecordsUnlessALeaderIsDown() throws Exception {
    assertThat(consoleTopic("orders").get("count").asLong()).isEqualTo(52);
    assertThat(consoleTopic("trimmed").get("count").asLong()).isZero();
    assertThat(consoleTopic("split").has("count")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "root, read, true",
    "root, write, true",
    "alice, read, true",
    "alice, write, false",
    "bob, read, false"
  })
  void aclChecksKnowSuperUsers(String user, String operation, boolean allowed) throws Exception {
    node.run("millrace acl allow alice read topic orders");
    node.run("millrace acl deny * write topic orders");

    assertThat(
            node.run("millrace acl check %s %s topic orders".formatted(user, operation)).status())
        .isEqualTo(allowed ? 0 : 1);
    assertThat(
            node.get(
                    "access?user=%s&operation=%s&type=TOPIC&name=orders".formatted(user, operation))
                .get("allowed")
                .asBoolean())
        .isEqualTo(allowed);
  }

  @Test
  void aShorterRetentionHasOnePlan() throws Exception {
    node.run("millrace topic create kept -c retention.ms=-1");
    assertSamePlan(
        "`kind`:`set`,`topic`:`kept`,`key`:`retention.ms`,`value`:`3600000`", "older than 1 h");
    assertSamePlan(
        "`kind`:`set`,`topic`:`kept`,`key`:`retention.ms`,`value`:null", "older than 7 d");
    assertSamePlan(
        "`kind`:`set-broker`,`broker`:`default`,`key`:`log.retention.ms`,`value`:`60000`",
        "older than 1 min");
    assertSamePlan(
        "`kind`:`set-broker`,`broker`:`1`,`key`:`log.retention.bytes`,`value`:`1000`",
        "newest 1,000 bytes");

    assertThat(node.run("millrace config describe topic kept").out()).contains("retention.ms=-1");
    assertThat(node.run("millrace config set topic kept retention.ms=soon --dry-run").status())
        .isEqualTo(1);
    assertThat(node.run("millrace config set topic kept retention.ms=3600000").err())
        .contains("Records older than 1 h are deleted");
  }

  @Test
  void aGrowthCanBeReviewedFirst() throws Exception {
    String command = "millrace topic alter orders --partitions 4 --dry-run";
    assertThat(node.run(command).out()).contains("would have 4 partitions");
    // It would be refused if the first run had added them.
    assertThat(node.json(command).get("review").toString()).contains("Keys move");
  }

  @Test
  void aDeletionHasOnePlan() throws Exception {
    assertSamePlan("`kind`:`delete-topic`,`name`:`split`", "at least 7 records");
    assertSamePlan("`kind`:`delete-group`,`group`:`streams`", "1 active member");
  }

  private static void assertSamePlan(String request, String warning) throws Exception {
    JsonNode console = node.plan(request);
    assertThat(console.toString()).contains(warning, "confirm");
    JsonNode dryRun = node.json(console.get("command").asText() + " --dry-run").get("plan");
    for (String key : List.of("title", "rows", "blocked")) {
      // The console shows a value with its unit first, as in "1 h (3600000)".
      assertThat(dryRun.path(key))
          .hasToString(
              console.path(key).toString().replaceAll("\"[^\"(]+ \\((\\d+)\\)\"", "\"$1\""));
    }
  }

  private static JsonNode consoleTopic(String name) throws Exception {
    return row(node.get("topics").get("rows"), "name", name);
  }

  private static JsonNode consoleRow(String group) throws Exception {
    return row(node.get("groups").get("rows"), "id", group);
  }

  private static JsonNode row(JsonNode rows, String key, String value) {
    return rows.valueStream()
        .filter(row -> row.get(key).asText().equals(value))
        .findFirst()
        .orElseThrow(() -> new AssertionError(value + " is not in " + rows));
  }
}
