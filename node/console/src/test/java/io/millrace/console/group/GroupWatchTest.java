package io.millrace.console.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.admin.group.LagSnapshot;
import io.millrace.console.TestNodes;
import io.millrace.console.access.NodeClients;
import io.millrace.console.figures.Cluster;
import io.millrace.console.report.Reports;
import io.millrace.server.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The groups of a real node.
class GroupWatchTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final String RESTING = "two words\nand a line";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void groupsLookTheSameWhetherTheirBrokerReportsOrNot(boolean reporting, @TempDir Path dir)
      throws Exception {
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view());
        var member =
            clients.consumer(
                Map.of(
                    "group.id",
                    "working",
                    "group.protocol",
                    "consumer",
                    "auto.offset.reset",
                    "earliest"))) {
      writeThreeRecords(clients);
      clients.admin().alterConsumerGroupOffsets(RESTING, at(1)).all().get();
      member.subscribe(List.of(ORDERS.topic()));
      assertThat(member.poll(Duration.ofMinutes(1))).isNotEmpty();
      member.commitSync(at(2));
      Reports reports = reporting ? new Reports(node.view()) : withoutReports(node);

      assertThat(watch(node, clients, reports).views().values())
          .extracting(GroupView::row)
          .extracting(GroupRow::id, GroupRow::kind, GroupRow::members, GroupRow::behind)
          .containsExactlyInAnyOrder(
              tuple(RESTING, "classic", 0, "2"), tuple("working", "consumer", 1, "1"));
    }
  }

  @Test
  void aGroupWhoseNextRecordIsDeletedIsAsLateAsTheOldestThatIsLeft(@TempDir Path dir)
      throws Exception {
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view())) {
      writeThreeRecords(clients);
      clients.admin().alterConsumerGroupOffsets(RESTING, at(0)).all().get();
      clients.admin().deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();

      assertThat(watch(node, clients, new Reports(node.view())).views().values())
          .extracting(GroupView::row)
          .singleElement()
          .satisfies(row -> {
            assertThat(row.reason()).contains("2 records", "deleted");
            assertThat(row.behindMs()).isLessThan(Duration.ofDays(1).toMillis());
          });
    }
  }

  @Test
  void aShareGroupShowsItsLocksAndTheRecordThatHoldsTheWindow(@TempDir Path dir) throws Exception {
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view())) {
      writeThreeRecords(clients);
      clients.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 0L)).all().get();
      Map<String, Object> config = new HashMap<>(clients.connection());
      config.putAll(
          Map.of(
              "group.id",
              "workers",
              "share.acknowledgement.mode",
              "explicit",
              "share.acquire.mode",
              "record_limit"));
      try (var worker =
          new KafkaShareConsumer<>(
              config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        worker.subscribe(List.of(ORDERS.topic()));
        worker.acknowledge(worker.poll(Duration.ofMinutes(1)).records(ORDERS).get(1));
        worker.commitSync();

        GroupView view = watch(node, clients, new Reports(node.view())).views().get("workers");
        assertThat(view.row())
            .extracting(GroupRow::kind, GroupRow::members, GroupRow::behind)
            .containsExactly("share", 1, "2");
        GroupView.Window window = view.partitions().getFirst().window();
        assertThat(window.locked()).isEqualTo(2);
        assertThat(window.holder()).startsWith("offset 0 is locked by member");
      }
    }
  }

  private static GroupWatch watch(Node node, NodeClients clients, Reports reports) {
    return new GroupWatch(node.view(), clients, reports, new Cluster(node.view(), reports));
  }

  private static Map<TopicPartition, OffsetAndMetadata> at(long offset) {
    return Map.of(ORDERS, new OffsetAndMetadata(offset));
  }

  private static Node start(Path dir) throws Exception {
    return TestNodes.start(
        dir,
        Map.of(
            "offsets.topic.num.partitions",
            "3",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "group.share.assignor.offload.enable",
            "false",
            "group.share.assignment.interval.ms",
            "0"),
        List.of());
  }

  private static void writeThreeRecords(NodeClients clients) throws Exception {
    clients.admin().createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1))).all().get();
    try (var producer = clients.producer(Map.of())) {
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>(ORDERS.topic(), new byte[1])).get();
      }
    }
  }

  /// As with brokers of an earlier release.
  private static Reports withoutReports(Node node) {
    return new Reports(node.view()) {
      @Override
      public LagSnapshot lag(List<String> groups) {
        throw new ResourceNotFoundException("unknown operation");
      }
    };
  }
}
