package io.millrace.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records that people write by hand, and dead letters that go back.
class SendTest {

  private static final Visitor ALICE = HandWrittenCall.visitor("alice", _ -> true);
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path dir;

  private static RunningNode node;

  private final List<String> notes = new ArrayList<>();
  private Routes routes;

  @BeforeAll
  static void start() throws Exception {
    node = new RunningNode(dir);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @BeforeEach
  void addCalls() {
    routes =
        HandWrittenCall.routes(
            node, Map.of(ConsoleSettings.MASKS, "secret*:value.pin=hide"), notes);
  }

  private PlannedChange plan(Visitor visitor, String wish) throws Exception {
    JsonNode body = JSON.readTree(wish);
    return routes.planner(body.path("kind").asText()).plan(visitor, body);
  }

  private List<JsonNode> read(String topic) throws Exception {
    return HandWrittenCall.of("topic", topic, "limit", "500")
        .answeredBy(routes.handler(true, "messages"))
        .records();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void sendsARecordAgainByteForByteExceptWhatIsEdited() throws Exception {
    node.createTopic("again", 3);
    byte[] value = {0, (byte) 0xff, 1};
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      var record = new ProducerRecord<>("again", 2, utf8("it's"), value);
      record.headers().add(new RecordHeader("h", value));
      producer.send(record).get();
    }

    PlannedChange plan =
        plan(
            ALICE,
            "{\"kind\":\"send\",\"topic\":\"again\",\"partition\":2,\"key\":\"new\","
                + "\"from\":{\"topic\":\"again\",\"at\":\"2.0\"}}");
    assertThat(read("again")).hasSize(1);
    assertThat(plan.plan().command())
        .isEqualTo(
            "printf '%s\\n' '{\"partition\":2,\"key\":\"new\",\"value_base64\":\"AP8B\","
                + "\"headers\":[{\"name\":\"h\",\"value_base64\":\"AP8B\"}]}'"
                + " | millrace produce again -i dump");
    plan.work().run((_, _) -> {});

    List<JsonNode> records = read("again");
    assertThat(records)
        .extracting(it -> it.path("key").path("text").asText())
        .containsExactly("new", "it's");
    assertThat(records.getFirst().path("value")).isEqualTo(records.getLast().path("value"));
    assertThat(records.getFirst().path("headers")).isEqualTo(records.getLast().path("headers"));
    assertThat(notes).containsExactly("alice Produce write a record again");
  }

  @Test
  void nobodySendsWithoutTheRight() throws Exception {
    node.createTopic("secrets", 1);
    node.createTopic("open", 1);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      producer.send(new ProducerRecord<>("secrets", utf8("{\"pin\":1234}"))).get();
    }
    Visitor reader = HandWrittenCall.visitor("bob", op -> op == AclOperation.READ);
    Visitor writer =
        HandWrittenCall.visitor("eve", op -> op == AclOperation.READ || op == AclOperation.WRITE);
    String copy = "\"from\":{\"topic\":\"secrets\",\"at\":\"0.0\"}}";

    assertThatThrownBy(() -> plan(reader, "{\"kind\":\"send\",\"topic\":\"open\",\"value\":\"x\"}"))
        .isInstanceOf(CallFailure.class);
    assertThatThrownBy(() -> plan(writer, "{\"kind\":\"send\",\"topic\":\"open\"," + copy))
        .isInstanceOf(CallFailure.class)
        .hasMessageContaining("masked");
    assertThat(plan(writer, "{\"kind\":\"send\",\"topic\":\"secrets\"," + copy).plan().command())
        .doesNotContain("1234")
        .startsWith("millrace consume secrets -p 0 -o 0:1 --json");
  }

  private static void fail(Producer<byte[], byte[]> producer, String dlq, int number, String origin)
      throws Exception {
    var record = new ProducerRecord<>(dlq, utf8("k" + number), utf8("v" + number));
    record.headers().add("mine", utf8("stays"));
    record.headers().add("kafka_dlt-original-topic", utf8(origin));
    record
        .headers()
        .add("kafka_dlt-original-partition", ByteBuffer.allocate(4).putInt(number % 4).array());
    producer.send(record);
  }

  @Test
  void deadLettersGoBackOnceEachAlsoAfterAStop() throws Exception {
    node.createTopic("orders", 4);
    node.createTopic("bills", 1);
    node.createTopic("orders.dlq", 2);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      for (int i = 0; i < 3_000; i++) {
        fail(producer, "orders.dlq", i, i % 10 == 0 ? "bills" : "orders");
      }
    }
    String wish = "{\"kind\":\"send-back\",\"from\":\"orders.dlq\"}";

    PlannedChange first = plan(ALICE, wish);
    assertThat(first.plan().blocked()).isNull();
    assertThat(first.plan().rows())
        .extracting(row -> row.what() + ": " + row.then())
        .containsExactly("bills: 300 more records", "orders: 2700 more records");
    assertThatThrownBy(() ->
            first
                .work()
                .run((done, _) -> {
                  if (done >= 1_000) {
                    throw new IOException("the browser is gone");
                  }
                }))
        .isInstanceOf(IOException.class);
    plan(ALICE, wish).work().run((_, _) -> {});

    node.awaitCommitMarkers();
    assertThat(all("orders")).hasSize(2_700).doesNotHaveDuplicates();
    assertThat(all("bills")).hasSize(300).doesNotHaveDuplicates();
    assertThat(notes)
        .contains(
            "alice Produce send back records of orders.dlq bills",
            "alice Produce send back records of orders.dlq orders");
    JsonNode back = read("orders").getFirst();
    assertThat(back.path("headers")).hasSize(1);
    assertThat(back.path("partition").asInt())
        .isEqualTo(Integer.parseInt(back.path("value").path("text").asText().substring(1)) % 4);
    // The first plan is over: it does nothing again.
    assertThat(first.work().run((_, _) -> {}).done()).isEqualTo("0 records went back");
  }

  @Test
  void aQueuesLetterCannotChooseItsDestinationWithoutAnAuthorizerEither() throws Exception {
    for (String topic : List.of("mail", "salaries", "dlq.mail")) {
      node.createTopic(topic, 1);
    }
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      fail(producer, "dlq.mail", 0, "mail");
      fail(producer, "dlq.mail", 1, "salaries");
    }
    assertThat(plan(ALICE, "{\"kind\":\"send-back\",\"from\":\"dlq.mail\"}").plan().blocked())
        .contains("only they name salaries.");
  }

  private List<String> all(String topic) throws Exception {
    return HandWrittenCall.of("topic", topic)
        .answeredBy(routes.handler(true, "messages/export"))
        .file()
        .lines()
        .map(line -> line.replaceAll(".*\"value\":\"(v\\d+)\".*", "$1"))
        .toList();
  }

  @Test
  void aPlanWarnsOfRepeatsOnceItsProgressIsGone() throws Exception {
    node.createTopic("late", 1);
    node.createTopic("late.dlq", 1);
    String request = "{\"kind\":\"send-back\",\"from\":\"late.dlq\"}";
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      fail(producer, "late.dlq", 0, "late");
      producer.flush();
      plan(ALICE, request).work().run((_, _) -> {});
      fail(producer, "late.dlq", 1, "late");
    }
    node.awaitCommitMarkers();
    PlannedChange resumed = plan(ALICE, request);
    assertThat(resumed.plan().rows().toString())
        .contains("1 more record")
        .doesNotContain("No progress");
    resumed.work().run((_, _) -> {});
    node.awaitCommitMarkers();

    node.admin()
        .deleteConsumerGroups(List.of("millrace-send-back.late.dlq", "late.dlq.millrace-send-back"))
        .all()
        .get();

    assertThat(plan(ALICE, request).plan().rows().toString())
        .contains("2 more records", "No progress");
  }

  @Test
  void aMatchBeyondTheSearchLimitIsReportedAndSentBack() throws Exception {
    for (String topic : List.of("wide", "wide.dlq")) {
      node.createTopic(topic, 1, Map.of("max.message.bytes", "3000000"));
    }
    try (Producer<byte[], byte[]> producer = node.producer(Map.of("max.request.size", 3_000_000))) {
      producer.send(new ProducerRecord<>("wide.dlq", utf8("small"))).get();
      producer.send(new ProducerRecord<>("wide.dlq", utf8("x".repeat(1 << 20) + " needle"))).get();
    }

    var search =
        HandWrittenCall.of("topic", "wide.dlq", "q", "needle")
            .answeredBy(routes.handler(true, "messages"));
    PlannedChange back =
        plan(
            ALICE,
            "{\"kind\":\"send-back\",\"from\":\"wide.dlq\",\"to\":\"wide\",\"q\":\"needle\"}");

    assertThat(search.records()).isEmpty();
    assertThat(search.end().path("truncated").asInt()).isEqualTo(1);
    assertThat(back.work().run((_, _) -> {}).done()).isEqualTo("1 record went back");
  }

  @Test
  void recordsWithoutAnOriginNeedATopic() throws Exception {
    node.createTopic("lost.dlq", 1);
    node.createTopic("found", 1);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      producer.send(new ProducerRecord<>("lost.dlq", utf8("a"))).get();
      producer.send(new ProducerRecord<>("lost.dlq", utf8("b"))).get();
    }

    assertThat(plan(ALICE, "{\"kind\":\"send-back\",\"from\":\"lost.dlq\"}").plan().blocked())
        .startsWith("2 records have no header with their original topic");
    PlannedChange some =
        plan(ALICE, "{\"kind\":\"send-back\",\"from\":\"lost.dlq\",\"to\":\"found\",\"q\":\"b\"}");
    assertThat(some.work().run((_, _) -> {}).done()).isEqualTo("1 record went back");
    assertThat(some.plan().command())
        .isEqualTo("millrace topic send-back lost.dlq --to found --query b --execute");
    node.awaitCommitMarkers();
    assertThat(read("found"))
        .extracting(it -> it.path("value").path("text").asText())
        .containsExactly("b");
  }
}
