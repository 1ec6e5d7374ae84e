package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The alerts on clients and on lost nodes. Each test adds a fault to the same three nodes.
@OnlyMillrace
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterAlertsTest {
  private static final long HOUR_MS = 3_600_000;

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("alerts").resolve("nodes"),
          "offsets.topic.num.partitions=3",
          "share.coordinator.state.topic.num.partitions=3");

  @AutoClose private static Clients clients;
  @AutoClose private static Alerts alerts;

  @BeforeAll
  static void start() throws IOException {
    alerts =
        new Alerts(CLUSTER.nodes().stream().map(it -> it.path("metrics_port").asInt()).toList());
    clients = new Clients(CLUSTER.bootstrap());
    var single = new NewTopic("single", Map.of(0, List.of(3)));
    var strict =
        new NewTopic("strict", Map.of(0, List.of(1, 2, 3)))
            .configs(Map.of("min.insync.replicas", "3"));
    var moving = new NewTopic("moving", Map.of(0, List.of(1)));
    clients.create(single, strict, moving);
  }

  @Test
  @Order(1)
  void aHealthyClusterRaisesNothing() {
    produce("strict", 10, 0);
    commit("keeping-up", "strict", 7);

    alerts.awaitValue("max(kafka_consumergroup_lag)", 3);
    commit("keeping-up", "strict", 10);
    alerts.awaitSilence();
    // A busy node takes minutes of all cores to cause, so this checks only that each has a value.
    alerts.awaitValue(
        "count(min by (strimzi_io_cluster, instance) ({__name__=~'.*_requesthandleravgidle.*'}))",
        3 * Alerts.SETUPS.size());
  }

  @Test
  @Order(2)
  void aGroupStopsAnHourBehind() {
    String topic = clients.topic("old", 1);
    produce(topic, 10, HOUR_MS);
    commit("stopped", topic, 2);

    alerts.awaitCount("KafkaGroupStandsStill", 1);
    alerts.awaitCount("KafkaGroupFallsBehind", 1);
  }

  @Test
  @Order(3)
  void aQueueLosesItsWorkersAndThenItsRecords() {
    String topic = queue(1);
    try (ShareConsumer<String, String> worker = worker(topic)) {
      poll(worker).forEach(worker::acknowledge);
      worker.commitSync();
    }
    alerts.awaitValue("max(millrace_share_lag)", 0);
    alerts.awaitCount("KafkaQueueStalled", 0);
    produce(topic, 10, 0);
    alerts.awaitCount("KafkaQueueStalled", 1);

    var trim = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(5));
    get(clients.admin().deleteRecords(trim).all());
    try (ShareConsumer<String, String> worker = worker(topic)) {
      poll(worker).forEach(worker::acknowledge);
      worker.commitSync();
      alerts.awaitCount("KafkaQueueRecordsLost", 1);
    }
    alerts.awaitCount("KafkaQueueStalled", 0);
  }

  @Test
  @Order(4)
  void aDeadLetterThatCannotBeStoredBlocksItsQueue() {
    CLUSTER.millrace(
        "topic", "create", "dlq.jobs", "-c", "errors.deadletterqueue.group.enable=true");
    String topic =
        queue(
            150,
            "share.partition.max.record.locks=100",
            "errors.deadletterqueue.topic.name=dlq.jobs");
    CLUSTER.millrace("config", "set", "topic", "dlq.jobs", "max.message.bytes=70");

    try (ShareConsumer<String, String> worker = worker(topic)) {
      for (int finished = 0; finished < 100; worker.commitSync()) {
        for (var record : poll(worker)) {
          worker.acknowledge(
              record, finished++ == 0 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
      }
      alerts.await("KafkaQueueDeadLettersFailing", "KafkaQueueWindowFull");
    }
  }

  @Test
  @Order(5)
  void aNodeIsKilled() {
    CLUSTER.kill(3);

    alerts.await("KafkaPartitionsOffline", "KafkaWritesRefused", "KafkaReplicasMissing");
    alerts.awaitCount("KafkaNodeDown", 1);
    alerts.awaitCount("KafkaNoController", 0);
  }

  @Test
  @Order(6)
  void anEmptyReplicaIsElected() {
    var lost = new TopicPartition("single", 0);
    var reassignments =
        Map.of(
            lost,
            Optional.of(new NewPartitionReassignment(List.of(1))),
            new TopicPartition("moving", 0),
            Optional.of(new NewPartitionReassignment(List.of(1, 3))));
    get(clients.admin().alterPartitionReassignments(reassignments).all());
    get(clients.admin().electLeaders(ElectionType.UNCLEAN, Set.of(lost)).all());

    alerts.awaitCount("KafkaUncleanElection", 1);
    alerts.awaitValue("max(kafka_server_replicamanager_reassigningpartitions)", 1);
  }

  @Test
  @Order(7)
  void theQuorumIsLost() {
    CLUSTER.kill(2);
    try {
      alerts.awaitCount("KafkaNoController", 1);
    } finally {
      CLUSTER.kill(1); // A clean shutdown would wait for the quorum.
    }
  }

  private static void produce(String topic, int records, long ageMs) {
    long timeMs = System.currentTimeMillis() - ageMs;
    clients.produceSingly(
        records, _ -> new ProducerRecord<>(topic, 0, timeMs, null, "value"), "linger.ms", 0);
  }

  private static void commit(String group, String topic, long offset) {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    Await.until(
        "the commit",
        () -> clients.admin().alterConsumerGroupOffsets(group, offsets).all().get(),
        _ -> true);
  }

  /// A topic with records, and a share group of the same name.
  private static String queue(int records, String... settings) {
    String topic = clients.topic("jobs", 1);
    CLUSTER.millrace("config", "set", "group", topic, "share.auto.offset.reset=earliest");
    for (String setting : settings) {
      CLUSTER.millrace("config", "set", "group", topic, setting);
    }
    produce(topic, records, 0);
    return topic;
  }

  private static ShareConsumer<String, String> worker(String topic) {
    var worker = clients.shareConsumer(topic, "share.acknowledgement.mode", "explicit");
    worker.subscribe(List.of(topic));
    return worker;
  }

  private static ConsumerRecords<String, String> poll(ShareConsumer<String, String> worker) {
    return Await.until("a delivery", () -> worker.poll(Duration.ofSeconds(1)), it -> !it.isEmpty());
  }
}
