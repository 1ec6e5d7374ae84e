package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Input means the same as on the command line, and an action applies to the view.
class InputTest {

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
  void quantitiesAndNamesAreParsedAsByTheCommands() throws Exception {
    console.apply(
        "create-topic", "{'name':' orders ','partitions':'2','settings':{'retention.ms':'1d'}}");
    ConsoleNode.await(() -> console.node.view().image().topics().getTopic("orders") != null);
    assertThat(console.get("topic/settings", "name", "orders").at("/rows/0/display").asText())
        .isEqualTo("1 d");
    assertThat(console.apply("send", "{'topic':'orders ','partition':'1','key':'k','value':null}"))
        .contains("partition 1");
    console
        .admin
        .alterConsumerGroupOffsets(
            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
        .all()
        .get();

    assertThat(command("reset-group", "{'group':'billing','to':'offset','offset':'1,000'}"))
        .endsWith("--to-offset 1000");
    assertThat(command("set", "{'topic':'orders','key':'segment.bytes ','value':'1 GiB'}"))
        .endsWith("segment.bytes=1073741824");
    assertThat(
            command(
                "set-quota",
                "{'entity':['user','User:auditor '],'key':'producer_byte_rate','value':'1MB'}"))
        .contains("user auditor ");
    assertThat(
            command(
                "add-acl",
                "{'user':'bob ','allow':true,'operation':'read','type':'topic','name':'payments.*'}"))
        .isEqualTo(
            command(
                "add-acl",
                "{'user':'bob','allow':true,'operation':'read','type':'topic','name':'payments.','pattern':'prefixed'}"));
    for (String partitions : List.of("x", "1,5", "1.000", "-2")) {
      assertThatThrownBy(
              () -> command("create-topic", "{'name':'a','partitions':'" + partitions + "'}"))
          .hasMessageContaining("whole number");
    }
  }

  private String command(String kind, String json) throws Exception {
    return console.plan(kind, json).plan().command();
  }

  @Test
  void onlyDeletingYourOwnUserNeedsConsent() throws Exception {
    assertThat(
            console.plan("delete-user", "{'user':'User:alice'}").plan().review().requiredConsent())
        .containsExactly("loses-access");
    assertThat(console.plan("delete-user", "{'user':'bob'}").plan().review().requiredConsent())
        .isEmpty();
  }

  @Test
  void sendBackKeepsToTheTimeRangeAndSendsNoRecordTwice() throws Exception {
    console.createTopic("ship", 1);
    console.createTopic("failures", 1);
    List<Header> origin =
        List.of(
            new RecordHeader("__connect.errors.topic", "ship".getBytes(StandardCharsets.UTF_8)));
    long nowMs = System.currentTimeMillis();
    console.send(
        IntStream.range(0, 10)
            .mapToObj(i ->
                new ProducerRecord<byte[], byte[]>(
                    "failures", 0, nowMs - 10_000 + i * 1_000L, null, new byte[1], origin))
            .toList());
    ConsoleNode.await(
        () -> console.get("topic", "name", "failures").get("deadLetters").asBoolean());

    String middle =
        "{'from':'failures','since':%s,'until':%s}".formatted(nowMs - 6_000, nowMs - 5_000);
    assertThat(command("send-back", middle)).contains("--since", "--until");
    sendBack(middle, "1 record");
    sendBack("{'from':'failures','since':%s}".formatted(nowMs - 2_000), "2 records");
    sendBack("{'from':'failures','since':%s}".formatted(nowMs - 3_000), "1 record");
    sendBack("{'from':'failures'}", "6 records");
    assertThat(console.get("topic", "name", "ship").get("deadLetters").asBoolean()).isFalse();
  }

  private void sendBack(String request, String count) throws Exception {
    assertThat(console.apply("send-back", request)).isEqualTo(count + " went back");
    ConsoleNode.await(() ->
        console.admin.listTransactions().all().get().stream()
            .allMatch(it -> it.state() == TransactionState.COMPLETE_COMMIT));
  }

  @Test
  void aCsvExportKeepsArraysAndGivesEachColumnItsOwnName() throws Exception {
    console.createTopic("orders", 1);
    String value = "{\"time\":1,\"items\":[{\"n\":1.50},2],\"value\":3}";
    console.send(
        List.of(
            new ProducerRecord<>("orders", 0, 0L, null, value.getBytes(StandardCharsets.UTF_8))));

    assertThat(
            console
                .call("messages/export", "topic", "orders", "form", "csv")
                .file()
                .substring(1)
                .lines())
        .containsExactly(
            "partition,offset,time,key,headers,value.time,items,value.value,value",
            "0,0,1970-01-01T00:00:00Z,,,1,\"[{\"\"n\"\":1.50},2]\",3,");
  }
}
