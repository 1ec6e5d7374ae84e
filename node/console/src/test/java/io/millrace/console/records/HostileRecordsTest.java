package io.millrace.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.CallFailure;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records as nobody should write them, and what the console makes of them.
class HostileRecordsTest {

  private static final String PAGE = "<script>alert(1)</script>\u001b[2J\u202e";

  @TempDir static Path dir;

  private static RunningNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new RunningNode(dir);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private static Routes calls(String masks, List<String> notes) {
    return HandWrittenCall.routes(node, Map.of(ConsoleSettings.MASKS, masks), notes);
  }

  private static void write(String topic, byte @Nullable [] key, byte @Nullable [] value)
      throws Exception {
    try (Producer<byte[], byte[]> producer =
        node.producer(Map.of("compression.type", "gzip", "max.request.size", 64 << 20))) {
      producer.send(new ProducerRecord<>(topic, 0, key, value)).get();
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static JsonNode message(String topic, long offset, String... more) throws Exception {
    List<String> parameters = new ArrayList<>(List.of("topic", topic, "at", "0." + offset));
    parameters.addAll(List.of(more));
    return HandWrittenCall.of(parameters.toArray(String[]::new))
        .answeredBy(calls("", new ArrayList<>()).handler(true, "message"))
        .lines
        .getFirst()
        .path("record");
  }

  @Test
  void showsWhatIsThereAndKeepsDigits() throws Exception {
    node.createTopic("forms", 1);
    write("forms", utf8(PAGE), utf8("{\"id\":9007199254740993,\"price\":1.10,\"big\":1E400}"));
    write("forms", new byte[] {0, 0, 0, 0, 0, 0, 0, 42}, new byte[] {(byte) 0xff, 0x3c, 0x00});
    write("forms", null, null);
    write("forms", utf8("="), utf8("[".repeat(100_000)));
    write("forms", utf8("{\"a\":"), utf8(""));

    JsonNode first = message("forms", 0);
    assertThat(first.path("key").path("text").asText()).isEqualTo(PAGE);
    assertThat(first.path("value").path("text").asText())
        .isEqualTo("{\n  \"id\": 9007199254740993,\n  \"price\": 1.10,\n  \"big\": 1E400\n}");
    JsonNode bytes = message("forms", 1);
    assertThat(bytes.path("key").path("text").asText()).isEqualTo("00 00 00 00 00 00 00 2a");
    assertThat(bytes.path("value").path("form").asText()).isEqualTo("hex");
    assertThat(message("forms", 1, "as", "text").path("value").path("text").asText())
        .isEqualTo("\ufffd<\0");
    assertThat(message("forms", 2).path("value").path("form").asText()).isEqualTo("null");
    JsonNode deep = message("forms", 3).path("value");
    assertThat(deep.path("form").asText()).isEqualTo("text");
    assertThat(deep.path("text").asText()).hasSize(65_536);
    assertThat(deep.path("cut").asBoolean()).isTrue();
    assertThat(message("forms", 4).path("key").path("form").asText()).isEqualTo("text");
    assertThatThrownBy(() -> message("forms", 5))
        .isInstanceOf(CallFailure.class)
        .hasMessageContaining("not written yet");
  }

  @Test
  void aRecordThatGrowsAThousandfoldIsShownInPart() throws Exception {
    node.createTopic("bombs", 1, Map.of("max.message.bytes", "100000000"));
    write("bombs", utf8("bomb"), new byte[20 << 20]);
    write("bombs", utf8("after"), utf8("harmless"));

    List<JsonNode> found =
        HandWrittenCall.of("topic", "bombs")
            .answeredBy(calls("", new ArrayList<>()).handler(true, "messages"))
            .records();

    assertThat(found)
        .extracting(it -> it.path("key").path("text").asText())
        .containsExactly("after", "bomb");
    JsonNode bomb = found.getLast().path("value");
    assertThat(bomb.path("bytes").asInt()).isEqualTo(20 << 20);
    assertThat(bomb.path("text").asText()).hasSizeLessThanOrEqualTo(1_024);
  }

  @Test
  void abortedRecordsAreLeftOutOfTheListAndMarkedWhenOpened() throws Exception {
    node.createTopic("transactions", 1);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("transactions", utf8("aborted"))).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("transactions", utf8("committed"))).get();
      producer.commitTransaction();
      producer.beginTransaction();
      long open = producer.send(new ProducerRecord<>("transactions", utf8("open"))).get().offset();

      List<JsonNode> listed =
          HandWrittenCall.of("topic", "transactions")
              .answeredBy(calls("", new ArrayList<>()).handler(true, "messages"))
              .records();

      assertThat(listed)
          .extracting(it -> it.path("value").path("text").asText())
          .containsExactly("committed");
      assertThat(message("transactions", 0).path("transaction").asText()).isEqualTo("aborted");
      assertThat(message("transactions", open).path("transaction").asText()).isEqualTo("open");
      assertThatThrownBy(() -> message("transactions", 1))
          .hasMessageContaining("end of a transaction");
      producer.abortTransaction();
    }
  }

  @Test
  void maskedFieldsAreNeitherShownNorFound() throws Exception {
    node.createTopic("payments", 1);
    write(
        "payments",
        utf8("k"),
        utf8("{\"card\":{\"number\":\"4111111111111111\"},\"name\":\"Ann\"}"));
    write("payments", utf8("k"), utf8("{\"card\":{\"number\":\"4111111111111111\"}"));
    List<String> notes = new ArrayList<>();
    var calls = calls("pay*:value.card.number=last4", notes);

    List<JsonNode> found =
        HandWrittenCall.of("topic", "payments")
            .answeredBy(calls.handler(true, "messages"))
            .records();

    assertThat(found.getLast().path("value").path("text").asText())
        .isEqualTo("{\"card\":{\"number\":\"••••1111\"},\"name\":\"Ann\"}");
    assertThat(found.getFirst().path("value").has("text"))
        .as("broken JSON hides nothing in part")
        .isFalse();
    for (String q : List.of("41111", "card.number=4111111111111111", "card.number>4")) {
      assertThat(
              HandWrittenCall.of("topic", "payments", "q", q)
                  .answeredBy(calls.handler(true, "messages"))
                  .records())
          .as(q)
          .isEmpty();
    }
    for (String as : List.of("text", "hex", "protobuf", "avro")) {
      assertThat(
              HandWrittenCall.of("topic", "payments", "at", "0.0", "as", as)
                  .answeredBy(calls.handler(true, "message"))
                  .lines
                  .toString())
          .doesNotContain("41111", "34 31 31");
    }
    assertThat(notes).isEmpty();
  }

  @Test
  void whoOwnsTheTopicSeesAllOfItAndIsNoted() throws Exception {
    node.createTopic("people", 1);
    write("people", utf8("k"), utf8("{\"email\":\"ann@example.org\"}"));
    List<String> notes = new ArrayList<>();
    var calls = calls("people:value.email=hide", notes);
    Visitor reader = HandWrittenCall.visitor("bob", operation -> operation == AclOperation.READ);

    assertThatThrownBy(() ->
            HandWrittenCall.by(reader, "topic", "people", "unmask", "1")
                .answeredBy(calls.handler(true, "messages")))
        .isInstanceOf(CallFailure.class);
    assertThat(notes).isEmpty();
    assertThat(
            HandWrittenCall.of("topic", "people", "unmask", "1", "q", "ann@")
                .answeredBy(calls.handler(true, "messages"))
                .records())
        .hasSize(1);
    assertThat(notes).containsExactly("alice Fetch read unmasked people");
  }

  @Test
  void exportsGoBackIntoProduceAndRunInNoSpreadsheet() throws Exception {
    node.createTopic("export", 1);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      var record =
          new ProducerRecord<>("export", 0, utf8("=1+1"), utf8("{\"n\":-5,\"f\":\"@SUM(A1)\"}"));
      record.headers().add(new RecordHeader("h", utf8("+1")));
      producer.send(record).get();
      producer.send(new ProducerRecord<>("export", 0, utf8("k"), new byte[] {(byte) 0xff})).get();
    }
    var export = calls("", new ArrayList<>()).handler(true, "messages/export");

    String lines = HandWrittenCall.of("topic", "export").answeredBy(export).file();
    String table = HandWrittenCall.of("topic", "export", "form", "csv").answeredBy(export).file();

    assertThat(lines.lines()).hasSize(2);
    JsonNode second = new ObjectMapper().readTree(lines.lines().toList().getLast());
    assertThat(second.path("value_base64").asText()).isEqualTo("/w==");
    assertThat(second.path("offset").asInt()).isEqualTo(1);
    List<String> rows = table.lines().toList();
    assertThat(rows.getFirst()).isEqualTo("\ufeffpartition,offset,time,key,headers,n,f,value");
    assertThat(rows.get(1)).startsWith("0,0,").endsWith(",'=1+1,h=+1,-5,'@SUM(A1),");
  }
}
