package io.millrace.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.CallHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// 20,000 real flights in 6 partitions, one a second, each keyed by where it began.
class MessagesCallTest {

  private static final Path FLIGHTS =
      Path.of("../../testing/acceptance/src/test/resources/flights-20k.json");
  private static final long FIRST_MS = 1_700_000_000_000L;

  @TempDir static Path dir;

  private static RunningNode node;
  private static @Nullable CallHandler messages;
  private static JsonNode flights;

  @BeforeAll
  static void writeFlights() throws Exception {
    node = new RunningNode(dir);
    node.createTopic("flights", 6, Map.of("retention.ms", "-1"));
    flights = new ObjectMapper().readTree(FLIGHTS.toFile());
    try (Producer<byte[], byte[]> producer = node.producer(Map.of("linger.ms", 20))) {
      for (int i = 0; i < flights.size(); i++) {
        JsonNode flight = flights.get(i);
        producer.send(
            new ProducerRecord<>(
                "flights",
                null,
                FIRST_MS + 1_000L * i,
                utf8(flight.path("origin").asText()),
                utf8(flight.toString())));
      }
    }
    messages = HandWrittenCall.routes(node, Map.of(), new ArrayList<>()).handler(true, "messages");
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static HandWrittenCall ask(String... parameters) throws Exception {
    List<String> all = new ArrayList<>(List.of("topic", "flights"));
    all.addAll(List.of(parameters));
    return HandWrittenCall.of(all.toArray(String[]::new)).answeredBy(messages);
  }

  private static List<Long> times(List<JsonNode> records) {
    return records.stream().map(record -> record.path("time").asLong()).toList();
  }

  /// Newest first.
  private static List<Long> expected(int from, int count) {
    List<Long> times = new ArrayList<>();
    for (int i = from; i > from - count; i--) {
      times.add(FIRST_MS + 1_000L * i);
    }
    return times;
  }

  @Test
  void showsTheNewestOfAllPartitionsFirst() throws Exception {
    HandWrittenCall call = ask("limit", "200");

    assertThat(times(call.records())).isEqualTo(expected(flights.size() - 1, 200));
    assertThat(call.end().path("reason").asText()).isEqualTo("limit");
    assertThat(call.records().getFirst().path("value").path("text").asText())
        .isEqualTo(flights.get(flights.size() - 1).toString());
  }

  @Test
  void goesOnWithEachRecordOnceUpToTheOldest() throws Exception {
    List<Long> all = new ArrayList<>();
    HandWrittenCall call = ask("limit", "500", "q", "delay>60");
    all.addAll(times(call.records()));
    while (call.end().has("cursor")) {
      call = ask("limit", "500", "q", "delay>60", "cursor", call.end().path("cursor").asText());
      all.addAll(times(call.records()));
    }

    List<Long> late = new ArrayList<>();
    for (int i = flights.size() - 1; i >= 0; i--) {
      if (flights.get(i).path("delay").asInt() > 60) {
        late.add(FIRST_MS + 1_000L * i);
      }
    }
    assertThat(all).isEqualTo(late);
    assertThat(call.end().path("reason").asText()).isEqualTo("end");
  }

  @Test
  void pagesThroughAllMatchesOldestFirst() throws Exception {
    String query = "delay > 60 OR key:HNL";
    HandWrittenCall call = ask("order", "oldest", "limit", "300", "q", query);
    List<Long> found = new ArrayList<>(times(call.records()));
    while (call.end().has("cursor")) {
      call =
          ask(
              "order",
              "oldest",
              "limit",
              "300",
              "q",
              query,
              "cursor",
              call.end().path("cursor").asText());
      found.addAll(times(call.records()));
    }

    assertThat(found)
        .isEqualTo(
            IntStream.range(0, flights.size())
                .filter(i ->
                    flights.get(i).path("delay").asInt() > 60
                        || flights.get(i).path("origin").asText().equals("HNL"))
                .mapToObj(i -> FIRST_MS + 1_000L * i)
                .toList());
    assertThat(ask("order", "oldest", "at", "3.100").records().getFirst())
        .isEqualTo(ask("q", "p:3 o:100").records().getFirst());
  }

  @Test
  void looksForAKeyWhereTheJavaClientPutsIt() throws Exception {
    HandWrittenCall call = ask("q", "key:HNL", "limit", "500");

    assertThat(call.records())
        .isNotEmpty()
        .allMatch(record -> record.path("key").path("text").asText().equals("HNL"));
    assertThat(call.end().path("reason").asText()).isEqualTo("key");
    JsonNode progress = progress(call);
    assertThat(progress.path("searched").asLong()).isLessThan(progress.path("total").asLong() / 3);

    HandWrittenCall others =
        ask("q", "key:HNL", "limit", "500", "cursor", call.end().path("cursor").asText());
    assertThat(others.records()).isEmpty();
    assertThat(others.end().path("reason").asText()).isEqualTo("end");
  }

  @Test
  void looksEverywhereForAKeyThatIsNotInItsPlace() throws Exception {
    HandWrittenCall call = ask("q", "key:NOWHERE");

    assertThat(call.records()).isEmpty();
    assertThat(progress(call).path("searched").asLong()).isEqualTo(flights.size());
  }

  private static JsonNode progress(HandWrittenCall call) {
    return call.lines.stream()
        .filter(line -> line.has("progress"))
        .reduce((_, last) -> last)
        .orElseThrow()
        .path("progress");
  }

  @Test
  void findsTimesThroughTheIndex() throws Exception {
    long from = FIRST_MS + 5_000_000;
    HandWrittenCall call =
        ask("from", Long.toString(from), "to", Long.toString(from + 100_000), "limit", "500");

    assertThat(times(call.records())).isEqualTo(expected(5_099, 100));
    assertThat(progress(call).path("total").asLong()).isEqualTo(100);
  }

  @Test
  void beginsWithARecordThatTheAddressNames() throws Exception {
    JsonNode record =
        ask("q", "date=\"" + flights.get(12_000).path("date").asText() + "\"").records().getFirst();
    String at = record.path("partition").asInt() + "." + record.path("offset").asText();

    List<JsonNode> records = ask("at", at).records();

    assertThat(records.getFirst()).isEqualTo(record);
    assertThat(times(records))
        .isEqualTo(expected((int) ((record.path("time").asLong() - FIRST_MS) / 1_000), 50));
  }

  @Test
  void findsAnOffsetAndAPartition() throws Exception {
    HandWrittenCall call = ask("q", "p:3 o:100-102");

    assertThat(call.records())
        .extracting(it -> it.path("offset").asText())
        .containsExactly("102", "101", "100");
    assertThat(call.records()).allMatch(it -> it.path("partition").asInt() == 3);
    assertThatThrownBy(() -> ask("q", "p:6"))
        .isInstanceOf(CallFailure.class)
        .hasMessageContaining("0 to 5");
  }

  @Test
  void stopsWhenTheBrowserIsGone() throws Exception {
    HandWrittenCall call = HandWrittenCall.of("topic", "flights", "q", "destination=LAX");
    call.listens = _ -> false;

    assertThatThrownBy(() -> call.answeredBy(messages)).isInstanceOf(IOException.class);
    assertThat(call.lines).hasSize(1);
  }

  @Test
  void followsWhatIsWritten() throws Exception {
    node.createTopic("live", 3);
    HandWrittenCall call = HandWrittenCall.of("topic", "live", "follow", "1", "q", "wanted");
    Set<String> seen = ConcurrentHashMap.newKeySet();
    call.listens =
        line -> {
          seen.add(line.path("record").path("value").path("text").asText());
          return !seen.contains("wanted 2");
        };
    Thread writer =
        Thread.ofVirtual()
            .start(() -> {
              try (Producer<byte[], byte[]> producer =
                  node.producer(Map.of("compression.type", "gzip", "max.request.size", 4 << 20))) {
                // The tail begins at the end, so until it is there nothing may be over.
                while (!seen.contains("wanted 1")) {
                  producer.send(new ProducerRecord<>("live", utf8("wanted 1"))).get();
                  producer.send(new ProducerRecord<>("live", utf8("other"))).get();
                }
                String large = "large" + " ".repeat(2 << 20) + "wanted";
                producer.send(new ProducerRecord<>("live", 0, null, utf8(large))).get();
                producer.send(new ProducerRecord<>("live", 0, null, utf8("wanted 2"))).get();
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });

    assertThatThrownBy(() -> call.answeredBy(messages)).isInstanceOf(IOException.class);

    writer.join();
    assertThat(seen)
        .contains("wanted 1", "wanted 2")
        .doesNotContain("other")
        .anyMatch(text -> text.startsWith("large"));
  }

  @Test
  void saysNothingOfTopicsThatTheVisitorMayNotSee() {
    assertThatThrownBy(() -> by(_ -> false, "flights"))
        .hasMessage("The topic flights does not exist, or you may not see it");
    assertThatThrownBy(() -> by(_ -> true, "no-such"))
        .hasMessage("The topic no-such does not exist, or you may not see it");
    assertThatThrownBy(() -> by(operation -> operation == AclOperation.DESCRIBE, "flights"))
        .hasMessageContaining("READ");
  }

  private static void by(Predicate<AclOperation> may, String topic) throws Exception {
    HandWrittenCall.by(HandWrittenCall.visitor("bob", may), "topic", topic).answeredBy(messages);
  }
}
