package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What people do with topics and groups each day.
class DailyCommandsTest {
  private static final int RECORDS = 10;

  @RegisterExtension static final Broker BROKER = Broker.judged();

  @Test
  void aTopicIsListedWithItsSizeAndTrimmedOnlyWhenTold() throws IOException {
    String topic = filledTopic();

    assertThat(run("health").expectSuccess().out()).startsWith("healthy: all");
    JsonNode listed =
        lines(run("topic", "list", "--json")).stream()
            .filter(line -> line.path("topic").asText().equals(topic))
            .findFirst()
            .orElseThrow();
    assertThat(listed.path("partitions").asInt()).isEqualTo(1);
    assertThat(listed.path("replicas").asInt()).isEqualTo(1);
    assertThat(listed.path("bytes").asLong()).isPositive();
    assertThat(run("topic", "list").lines()).as("for a script, a name is a line").contains(topic);
    assertThat(run("topic", "list", "--rate").out()).containsPattern(topic + " .* 0 B/s");
    assertThat(run("topic", "list", "--long").out()).containsPattern(topic + " +partitions 1 ");

    assertThat(run("topic", "trim", topic, "--to-offset", "4").out()).contains("would begin at 4");
    assertThat(start(topic)).isZero();
    assertThat(run("topic", "trim", topic, "--to-offset", "4", "--execute").exitCode()).isZero();
    assertThat(start(topic)).isEqualTo(4);
  }

  private static int start(String topic) throws IOException {
    return lines(run("topic", "describe", topic, "--json"))
        .getFirst()
        .path("partitions")
        .path(0)
        .path("start_offset")
        .asInt();
  }

  @Test
  void lagIsToldBeforeTheFirstCommitAndAResetTellsFromAndTo() throws IOException {
    String topic = filledTopic();
    String group = Suite.unique("lagging");
    try (Consumer<String, String> consumer =
        BROKER.clients().consumer("group.id", group, "enable.auto.commit", "false")) {
      consumer.subscribe(List.of(topic));
      Await.untilTrue(
          "the partition is assigned",
          () -> {
            consumer.poll(Duration.ofMillis(100));
            return !consumer.assignment().isEmpty();
          });
      assertThat(lines(run("group", "lag", group, "--json")).getFirst().path("lag").asInt())
          .isEqualTo(RECORDS);
    }
    run("group", "reset-offsets", group, "-t", topic, "--to-offset", "3").expectSuccess();
    JsonNode moved =
        lines(run("group", "reset-offsets", group, "--to-latest", "--execute", "--json"))
            .getFirst();
    assertThat(moved.path("from").asInt()).isEqualTo(3);
    assertThat(moved.path("offset").asInt()).isEqualTo(RECORDS);
    assertThat(moved.path("committed").asBoolean()).isTrue();
  }

  @Test
  void oneWrongNameAmongSeveralIsToldAndTheOthersAreDone() {
    String first = filledTopic();
    String last = filledTopic();

    Program.Ended deleted = run("topic", "delete", first, "no-such-topic", last);

    assertThat(deleted.exitCode()).isEqualTo(1);
    assertThat(deleted.out()).contains(first + " deleted", last + " deleted");
    assertThat(deleted.err()).contains("no-such-topic");
  }

  @Test
  void withoutAnAuthorizerItIsToldWhatToSet() {
    Program.Ended refused = run("acl", "allow", "alice", "read", "topic", "orders");

    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("no authorizer", "authorizer.class.name=", "super.users");
  }

  private static String filledTopic() {
    String topic = BROKER.clients().topic("daily", 1);
    BROKER
        .clients()
        .produce(RECORDS, i -> new ProducerRecord<>(topic, "value-" + i), "acks", "all");
    return topic;
  }

  private static List<JsonNode> lines(Program.Ended ended) throws IOException {
    try (var values =
        new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(ended.out())) {
      return values.readAll();
    }
  }

  private static Program.Ended run(String... words) {
    return BROKER.run(words);
  }
}
