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
import org.apache.kafka.clients.admin.RecordsToDelete;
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
    assertThat(changes())
        .containsExactly(
            "ANONYMOUS | Created topic orders: partitions=1 replicas=1 | ",
            "alice | Set retention.ms=30d of topic orders | retention.ms=7d (default)",
            "alice | Set retention.ms=31d of topic orders | retention.ms=30d",
            "ANONYMOUS | Unset retention.ms of topic orders | retention.ms=31d",
            "ANONYMOUS | Reset the offsets of group billing: orders-0=4 | ",
            "alice | Reset the offsets of group billing: orders-0=3 | orders-0=4",
            "alice | Reset the offsets of group billing: orders-0=2 | orders-0=3",
            "alice | Changed topic orders: delete 5 records | ",
            "alice | Deleted group billing | ",
            "alice | Set log.retention.ms=8d of broker 1 | log.retention.ms=(default)",
            "alice | Set producer_byte_rate=1000 of quota user=bob | producer_byte_rate=(none)",
            "alice | Unset producer_byte_rate of quota user=bob | producer_byte_rate=1000");
    assertThat(console.get("changes", "topic", "order").get("rows")).isEmpty();
    assertThat(console.get("overview").at("/changesCoverage/reason").asText())
        .isEqualTo("Showing 10 of 12.");
  }

  @Test
  void aBrokersSettingHasItsValuesUnlessItIsASecret() throws Exception {
    setBroker("default", "compression.type", "gzip");
    setBroker("1", "compression.type", "zstd");
    setBroker("1", "compression.type", "lz4");
    setBroker("default", "trash.enable", "true");
    setBroker("1", "listener.name.plaintext.ssl.key.password", "sesame");

    ConsoleNode.await(() -> changes().size() == 5);
    assertThat(changes())
        .containsExactly(
            "alice | Set compression.type=gzip of broker default | compression.type=(default)",
            "alice | Set compression.type=zstd of broker 1 | compression.type=gzip (default)",
            "alice | Set compression.type=lz4 of broker 1 | compression.type=zstd",
            "alice | Set trash.enable=true of broker default | trash.enable=(default)",
            "alice | Set listener.name.plaintext.ssl.key.password of broker 1 | ");
  }

  @Test
  void aNewPasswordDiffersFromANewUser() throws Exception {
    console.apply("add-user", "{'user':'bob','password':'one'}");
    ConsoleNode.await(() -> !console.node.view().image().scram().isEmpty());
    console.apply("set-password", "{'user':'bob','password':'two'}");

    ConsoleNode.await(() -> changes().size() == 2);
    assertThat(changes())
        .containsExactly(
            "alice | Changed user bob: SCRAM-SHA-512 set | SCRAM-SHA-512=(none)",
            "alice | Changed user bob: SCRAM-SHA-512 set | SCRAM-SHA-512=(hidden)");
  }

  @Test
  void aTrimHasItsOffsetsAndARestoreNamesItsGroup() throws Exception {
    console.createTopic("orders", 1);
    console.send(Collections.nCopies(5, new ProducerRecord<>("orders", new byte[1])));
    console.admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();
    console
        .admin
        .alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(4)))
        .all()
        .get();
    console.apply("delete-group", "{'group':'billing'}");
    ConsoleNode.await(() -> console.get("trash").toString().contains("billing"));
    String id =
        console
            .get("trash")
            .get("rows")
            .valueStream()
            .filter(it -> it.get("name").asText().equals("billing"))
            .findFirst()
            .orElseThrow()
            .get("id")
            .asText();
    console.apply("restore-trash", "{'id':'" + id + "'}");

    ConsoleNode.await(() -> changes().toString().contains("from the trash"));
    assertThat(changes())
        .containsExactly(
            "ANONYMOUS | Created topic orders: partitions=1 replicas=1 | ",
            "ANONYMOUS | Trimmed topic orders to orders-0=2 | ",
            "ANONYMOUS | Reset the offsets of group billing: orders-0=4 | ",
            "alice | Deleted group billing | ",
            "alice | Changed group billing: restore billing@" + id + " from the trash | ");
  }

  @Test
  void theClientIdOfANodeHidesNoChange() throws Exception {
    console.clients.admin().createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();

    ConsoleNode.await(() -> console.get("changes").toString().contains("Created topic orders"));
  }

  /// Oldest first.
  private List<String> changes() throws Exception {
    return console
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
        .reversed();
  }

  private void setBroker(String broker, String key, String value) throws Exception {
    console.apply(
        "set-broker", "{'broker':'%s','key':'%s','value':'%s'}".formatted(broker, key, value));
    var resource = broker.equals("default") ? Resources.CLUSTER : Resources.broker(1);
    ConsoleNode.await(() ->
        console.node.view().image().configs().configMapForResource(resource).containsValue(value));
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
