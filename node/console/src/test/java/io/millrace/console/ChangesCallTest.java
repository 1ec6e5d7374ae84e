package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.Resources;
import io.millrace.console.access.NodeRights;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The page Changes, after changes by each kind of tool.
class ChangesCallTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private ConsoleNode console;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    console = new ConsoleNode(dir);
  }

  @AfterEach
  void stop() {
    console.close();
  }

  @Test
  void eachChangeAppearsOnceWithItsFormerValue() throws Exception {
    console.createTopic("orders", 1);
    console.send(Collections.nCopies(5, new ProducerRecord<>("orders", new byte[1])));
    console.apply("set", "{'topic':'orders','key':'retention.ms','value':'30d'}");
    awaitRetention("2592000000");
    callApi("{'action':'configure-topic','name':'orders','value':['retention.ms=2678400000']}");
    awaitRetention("2678400000");
    console
        .admin
        .incrementalAlterConfigs(
            Map.of(
                Resources.topic("orders"),
                List.of(
                    new AlterConfigOp(
                        new ConfigEntry("retention.ms", ""), AlterConfigOp.OpType.DELETE))))
        .all()
        .get();
    console
        .admin
        .alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(4)))
        .all()
        .get();
    console.apply("reset-group", "{'group':'billing','to':'offset','offset':'3'}");
    callApi("{'action':'reset-offsets','name':'billing','value':['orders-0=2']}");
    try (var consumer =
        console.clients.consumer(Map.of("group.id", "billing", "client.id", "application"))) {
      consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(5)));
    }
    console.apply("empty-topic", "{'name':'orders'}");
    console.apply("delete-group", "{'group':'billing'}");
    console.apply("set-broker", "{'broker':'1','key':'log.retention.ms','value':'8d'}");
    console.apply(
        "set-quota", "{'entity':['user','bob'],'key':'producer_byte_rate','value':'1kB'}");
    ConsoleNode.await(() -> !console.node.view().image().clientQuotas().isEmpty());
    console.apply("set-quota", "{'entity':['user','bob'],'key':'producer_byte_rate'}");

    ConsoleNode.await(() -> console.get("changes").toString().contains("Unset producer_byte_rate"));
    assertThat(
            console
                .get("changes")
                .get("rows")
                .valueStream()
                .map(it ->
                    it.get("who").asText()
                        + " | "
                        + it.get("what").asText()
                        + " | "
                        + it.path("before").asText())
                .toList()
                .reversed())
        .containsExactly(
            "ANONYMOUS | Created topic orders: partitions=1 replicas=1 | ",
            "alice | Set retention.ms=2592000000 of topic orders | retention.ms=604800000 (default)",
            "alice | Set retention.ms=2678400000 of topic orders | retention.ms=2592000000",
            "ANONYMOUS | Unset retention.ms of topic orders | retention.ms=2678400000",
            "ANONYMOUS | Reset the offsets of group billing: orders-0=4 | ",
            "alice | Reset the offsets of group billing: orders-0=3 | orders-0=4",
            "alice | Reset the offsets of group billing: orders-0=2 | orders-0=3",
            "alice | Changed topic orders: delete 5 records | ",
            "alice | Deleted group billing | ",
            "alice | Set log.retention.ms=691200000 of broker 1 | log.retention.ms=(default)",
            "alice | Set producer_byte_rate=1000.0 of quota user=bob | producer_byte_rate=(none)",
            "alice | Unset producer_byte_rate of quota user=bob | producer_byte_rate=1000");
    assertThat(console.get("changes", "topic", "order").get("rows")).isEmpty();
    assertThat(console.get("overview").at("/changesCoverage/reason").asText())
        .isEqualTo("Showing 10 of 12.");
  }

  @Test
  void theClientIdOfANodeHidesNoChange() throws Exception {
    console.clients.admin().createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();

    ConsoleNode.await(() -> console.get("changes").toString().contains("Created topic orders"));
  }

  private void awaitRetention(String ms) {
    ConsoleNode.await(() ->
        console
            .node
            .view()
            .image()
            .configs()
            .configMapForResource(Resources.topic("orders"))
            .containsValue(ms));
  }

  private void callApi(String json) throws Exception {
    console
        .node
        .view()
        .operations()
        .applyJson(
            NodeRights.caller(console.visitor, ApiKeys.INCREMENTAL_ALTER_CONFIGS),
            ChangePlan.OPERATION,
            UUID.randomUUID().toString(),
            json.replace('\'', '"'))
        .get();
  }
}
