package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.BrokerClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.cli.CommandRun;
import io.millrace.management.clients.GroupHealth;
import io.millrace.management.clients.LeaderReports;
import io.millrace.management.clients.LoopHealth;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Application;
import io.millrace.runtime.ClientCounts;
import io.millrace.runtime.LoopLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each warning about an application appears only with its cause, and its printed command works.
/// Rules that wait for minutes get the node's real reports and a later time.
class ApplicationHealthTest {
  private static ManagedNode node;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node =
        new ManagedNode(
            dir,
            Map.of(
                "transaction.partition.verification.enable",
                "false",
                "log.retention.check.interval.ms",
                "500",
                "log.initial.task.delay.ms",
                "0"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static List<String> remedies(ProblemKind kind) throws IOException {
    JsonNode health = node.json("millrace health");
    assertThat(health.get("strictly_healthy").asBoolean()).as(health.toString()).isTrue();
    return health
        .get("problems")
        .valueStream()
        .filter(it -> it.get("kind").asText().equals(kind.id()))
        .map(it -> it.get("remedy").asText())
        .toList();
  }

  private static String run(String remedy) {
    CommandRun run = node.run(remedy.substring(remedy.indexOf("run: ")));
    assertThat(run.status()).as(run.err()).isZero();
    return run.out();
  }

  private static <Q, R> R read(Operation<Q, R> operation, Q request) {
    return Futures.get(new ManagementClient(node.admin, 30_000).read(operation, request));
  }

  private static LagSnapshot lag(String group) {
    return read(LagSnapshot.OPERATION, new LagReport.Request(List.of(group)));
  }

  @Test
  void aLongerRetentionSavesUnreadRecords() throws Exception {
    for (String topic : List.of("old", "recent", "__millrace_probe")) {
      node.createTopic(topic, 1);
      node.produce(topic, 0, 5, Duration.ofHours(topic.equals("recent") ? 24 : 160));
      node.commit("reads-" + topic, topic, 0, 0);
    }
    ManagedNode.await(() -> !remedies(ProblemKind.GROUP_RECORDS_EXPIRING).isEmpty());
    List<String> remedies = remedies(ProblemKind.GROUP_RECORDS_EXPIRING);
    assertThat(remedies).singleElement().asString().contains("topic old");

    run(remedies.getFirst());
    ManagedNode.await(() -> remedies(ProblemKind.GROUP_RECORDS_EXPIRING).isEmpty());
  }

  @Test
  void aLargerRetentionSavesUnreadRecords() throws Exception {
    for (String topic : List.of("unread", "nearly-read")) {
      node.admin
          .createTopics(
              List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("retention.bytes", "2000"))))
          .all()
          .get();
      node.produce(topic, 0, 100, Duration.ZERO);
      node.commit("reads-" + topic, topic, 0, topic.equals("unread") ? 0 : 90);
    }
    ManagedNode.await(() -> !remedies(ProblemKind.GROUP_RECORDS_EXPIRING).isEmpty());
    List<String> remedies = remedies(ProblemKind.GROUP_RECORDS_EXPIRING);
    assertThat(remedies).singleElement().asString().contains("topic unread retention.bytes=");

    run(remedies.getFirst());
    ManagedNode.await(() -> remedies(ProblemKind.GROUP_RECORDS_EXPIRING).isEmpty());
  }

  @Test
  void onlyATransactionWithoutACoordinatorHangs() throws Exception {
    node.createTopic("payments", 1);
    Map<String, Object> config = node.connection();
    config.put("transactional.id", "open");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("payments", "paid")).get();
      assertThat(remedies(ProblemKind.TRANSACTION_HANGING)).isEmpty();
      producer.commitTransaction();
    }
    var records =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            4711,
            (short) 0,
            0,
            new SimpleRecord(System.currentTimeMillis(), new byte[1]));
    var body =
        new ProduceRequestData()
            .setTransactionalId("gone")
            .setAcks((short) -1)
            .setTimeoutMs(30_000);
    body.topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName("payments")
                .setPartitionData(
                    List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
    try (var client = new BrokerClient(node.connection(), 30_000)) {
      client.ask(
          Map.of(new Node(1, "127.0.0.1", node.port), ProduceRequest.builder(body, true)),
          ProduceResponse.class);
    }
    ManagedNode.await(() -> !remedies(ProblemKind.TRANSACTION_HANGING).isEmpty());

    run(remedies(ProblemKind.TRANSACTION_HANGING).getFirst());
    assertThat(remedies(ProblemKind.TRANSACTION_HANGING)).isEmpty();
  }

  @Test
  void aGroupIsStuckOnlyIfItsMembersCommitNoProgress() throws Exception {
    String group = "it's stuck";
    var partition = new TopicPartition("jobs", 0);
    node.createTopic("jobs", 1);
    node.produce("jobs", 0, 9, Duration.ZERO);
    node.commit(group, "jobs", 0, 1);
    var health = new GroupHealth(_ -> GroupHealth.Retention.NONE);
    assertThat(problems(health, group, 0)).isEmpty();
    try (var consumer = consumer(group, "jobs")) {
      assertThat(problems(health, group, 200_000)).isEmpty();

      Problem stuck = problems(health, group, 320_000).getFirst();
      assertThat(stuck.kind()).isEqualTo(ProblemKind.GROUP_STUCK);
      assertThat(run(stuck.remedy())).contains("offset 1", "ms  Adding new member worker-");

      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2)));
      assertThat(problems(health, group, 500_000)).isEmpty();
      assertThat(node.metric("millrace_consumergroup_stopped", group).getMax()).isZero();
    }
    ManagedNode.await(() -> node.metric("millrace_consumergroup_stopped", group).getMax() == 1);
  }

  @Test
  void onlyARecordThatCanBeReadIsWaiting() throws Exception {
    String group = "ledger";
    node.createTopic("entries", 1);
    var health = new GroupHealth(_ -> GroupHealth.Retention.NONE);
    Map<String, Object> config = node.connection();
    config.put("transactional.id", "bookkeeper");
    long hourAgoMs = System.currentTimeMillis() - 3_600_000;
    var record = new ProducerRecord<String, String>("entries", 0, hourAgoMs, null, "entry");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (int i = 0; i < 3; i++) {
        producer.beginTransaction();
        producer.send(record).get();
        if (i == 0) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
      try (var consumer = consumer(group, "entries")) {
        consumer.commitSync(Map.of(new TopicPartition("entries", 0), new OffsetAndMetadata(1)));
        ManagedNode.await(() -> node.metric("kafka_consumergroup_lag", group).getMax() == 5);
        assertThat(node.metric("kafka_consumer_lag_millis", group).getMax()).isZero();
        assertThat(problems(health, group, 0)).isEmpty();
        assertThat(problems(health, group, 200_000)).isEmpty();

        producer.beginTransaction();
        producer.send(record).get();
        long id =
            Futures.get(node.admin.describeTransactions(List.of("bookkeeper")).all())
                .get("bookkeeper")
                .producerId();
        ManagedNode.await(
            () -> node.metric("millrace_consumergroup_blocking_producer", group).getMax() == id);
        assertThat(problems(health, group, 300_000)).isEmpty();
        Problem blocked = problems(health, group, 500_000).getFirst();
        assertThat(blocked.kind()).isEqualTo(ProblemKind.GROUP_BLOCKED);
        assertThat(blocked.text()).endsWith("producer " + id);
        assertThat(run(blocked.remedy())).contains("bookkeeper");

        producer.commitTransaction();
        ManagedNode.await(() -> node.metric("kafka_consumergroup_lag", group).getMax() == 7);
        assertThat(problems(health, group, 600_000)).isEmpty();
        assertThat(problems(health, group, 800_000))
            .extracting(Problem::kind)
            .containsExactly(ProblemKind.GROUP_STUCK);
      }
    }
  }

  @Test
  void aStoppedGroupThatLosesRecordsIsNamedEverywhere() throws Exception {
    node.createTopic("short", 1);
    node.produce("short", 0, 1_000, Duration.ZERO);
    node.commit("stopped", "short", 0, 120);
    node.run("millrace topic trim short --to-offset -1 --execute");
    String text = "stopped has not committed 880 records";
    try {
      ManagedNode.await(() -> node.run("millrace health").out().contains(text));
      ManagedNode.await(() -> node.get("overview").toString().contains(text));
      ManagedNode.await(
          () -> node.metric("millrace_consumergroup_warning", "stopped").getSum() == 1);
    } finally {
      Futures.get(node.admin.deleteConsumerGroups(List.of("stopped")).all());
    }
  }

  @Test
  void aJobBetweenItsRunsIsListedButIsNoProblem() throws Exception {
    node.createTopic("invoices", 1);
    node.produce("invoices", 0, 5, Duration.ofHours(12));
    node.commit("nightly", "invoices", 0, 0);

    ManagedNode.await(() -> node.get("overview").path("groups").toString().contains("nightly"));
    assertThat(node.get("overview").get("troubles").toString()).doesNotContain("nightly");
  }

  @Test
  void aTrimEndsTheBlockOfAFutureTimestamp() throws Exception {
    node.run(
        "millrace topic create skewed --partitions 1 -c message.timestamp.after.max.ms="
            + Long.MAX_VALUE);
    node.produce("skewed", 0, 3, Duration.ofDays(-365));
    ManagedNode.await(() -> !remedies(ProblemKind.RETENTION_BLOCKED).isEmpty());

    String remedy = remedies(ProblemKind.RETENTION_BLOCKED).getFirst();
    assertThat(remedy).contains("skewed:0");
    run(remedy + " --execute");
    ManagedNode.await(() -> remedies(ProblemKind.RETENTION_BLOCKED).isEmpty());
  }

  /// A member that has received records.
  private static KafkaConsumer<String, String> consumer(String group, String topic)
      throws Exception {
    Map<String, Object> config = node.connection();
    config.putAll(Map.of("group.id", group, "client.id", "worker", "enable.auto.commit", false));
    config.put("auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    ManagedNode.await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    return consumer;
  }

  private static List<Problem> problems(GroupHealth health, String group, long nowMs) {
    return health.problems(
        new GroupHealth.Sample(lag(group), List.of(), Map.of(), nowMs), LeaderReports.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "restarts in a loop, 20, 70000, 5, 75000, true",
    "has settled, 20, 70000, 5, 140000, false",
    "starts many members, 20, 20000, 5, 70000, false",
    "waits for a member, 1, 0, , 70000, true",
    "has just begun, 1, 0, , 10000, false"
  })
  void onlyLastingRebalancesAreReported(
      String id, int count, long lastMs, Long durationMs, long nowMs, boolean reported) {
    var group =
        new GroupSnapshot(
            id, GroupType.CLASSIC, GroupState.PREPARING_REBALANCE, "", List.of(), Map.of());
    var lag = new LagSnapshot(true, 0, List.of(group), List.of(), Map.of());
    var history =
        new GroupRebalances(
            id,
            0,
            count,
            List.of(new GroupRebalances.Rebalance(lastMs, "worker-1", "left", durationMs)));

    assertThat(
            new GroupHealth(_ -> GroupHealth.Retention.NONE)
                .problems(
                    new GroupHealth.Sample(lag, List.of(history), Map.of(), nowMs),
                    LeaderReports.NONE))
        .hasSize(reported ? 1 : 0)
        .allMatch(it ->
            it.text().contains("worker-1") && it.remedy().endsWith("group describe '" + id + "'"));
  }

  @Test
  void theLargestUserOfASaturatedLoopGetsAQuota() throws Exception {
    var usages =
        List.of(
            usage("checkout", 1, false), usage("batch-7", 9, false), usage("follower", 20, true));
    var saturated = new LoopLoad(0.95, 20);
    assertThat(LoopHealth.problem(1, new LoopLoad(0.6, 20), usages)).isEmpty();
    assertThat(LoopHealth.problem(1, saturated, usages.subList(0, 1))).isEmpty();

    Problem problem = LoopHealth.problem(1, saturated, usages).orElseThrow();
    assertThat(problem.text()).contains("'batch-*' of User:shop takes 90 %");
    run(problem.remedy());
    ManagedNode.await(() -> node.run("millrace quota list").out().contains("batch-7"));
  }

  private static ApplicationUsage.Snapshot usage(String clientId, long weight, boolean isNode) {
    var counts = new ClientCounts(weight * 100, 0, 0, weight * 1_000_000_000, 0, 0, 0);
    return new ApplicationUsage.Snapshot(
        Application.of("User:shop", clientId),
        1,
        List.of(),
        List.of(),
        counts,
        counts,
        clientId,
        isNode);
  }
}
