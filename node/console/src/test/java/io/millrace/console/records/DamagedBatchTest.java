package io.millrace.console.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.call.Routes;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The second of a topic's three batches has a wrong byte. Nothing may look whole without it.
class DamagedBatchTest {

  private static final String TOPIC = "dead";
  private static final String REFUSAL = "The batch at partition 0, offsets 1 to 1 is damaged";

  @TempDir static Path dir;

  private static RunningNode node;

  private final Routes routes = HandWrittenCall.routes(node, Map.of(), new ArrayList<>());

  @BeforeAll
  static void damageABatch() throws Exception {
    node = new RunningNode(dir);
    node.createTopic(TOPIC, 1);
    node.createTopic("orders", 1);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      for (String value : List.of("first", "second", "third")) {
        producer.send(new ProducerRecord<>(TOPIC, value.getBytes(ISO_8859_1))).get();
      }
    }
    Path segment = dir.resolve(TOPIC + "-0/00000000000000000000.log");
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, ISO_8859_1).indexOf("second"));
      file.write('S');
    }
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private HandWrittenCall ask(String call, String search) throws Exception {
    return HandWrittenCall.of("topic", TOPIC, "q", search).answeredBy(routes.handler(true, call));
  }

  private PlannedChange sendBack(String search) throws Exception {
    return routes
        .planner("send-back")
        .plan(
            HandWrittenCall.visitor("alice", _ -> true),
            new ObjectMapper().valueToTree(Map.of("from", TOPIC, "to", "orders", "q", search)));
  }

  @Test
  void aSearchFindsTheOthersAndCountsIt() throws Exception {
    HandWrittenCall search = ask("messages", "");

    assertThat(search.records()).hasSize(2);
    assertThat(search.end().path("unreadable").asInt()).isEqualTo(1);
  }

  @Test
  void anExportFailsUnlessItLeavesTheBatchOut() throws Exception {
    assertThatThrownBy(() -> ask("messages/export", ""))
        .isInstanceOf(CallFailure.class)
        .hasMessageStartingWith(REFUSAL);
    assertThat(ask("messages/export", "o:2-9").file()).hasLineCount(1).contains("third");
  }

  @Test
  void deadLettersGoBackOnlyAroundIt() throws Exception {
    assertThatThrownBy(() -> sendBack(""))
        .isInstanceOf(CallFailure.class)
        .hasMessageStartingWith(REFUSAL);
    for (String around : List.of("o:0", "o:2-9")) {
      sendBack(around).work().run((_, _) -> {});
      node.awaitCommitMarkers();
    }

    assertThat(
            HandWrittenCall.of("topic", "orders")
                .answeredBy(routes.handler(true, "messages"))
                .records())
        .extracting(record -> record.path("value").path("text").asText())
        .containsExactly("third", "first");
  }
}
