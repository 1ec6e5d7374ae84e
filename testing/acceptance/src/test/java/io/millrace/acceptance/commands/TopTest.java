package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.Terminal;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `top` for a program, for a file, and for a person.
@Exclusive
class TopTest {
  private static final int RECORDS = 10;
  private static final int COMMITTED = 4;
  private static final String CTRL_C = "\003";
  private static final String SECOND_SCREEN = "\033[?1049h";
  private static final String FIRST_SCREEN = "\033[?1049l";

  @RegisterExtension static final Broker BROKER = Broker.judged();

  @Test
  void oneLookTellsTopicsAndHowFarGroupsAreBehind() throws IOException {
    String topic = filledTopic();
    String group = lagging(topic);

    Program.Ended ended = top("--once", "--json", "--interval", "1");
    JsonNode look = new ObjectMapper().readTree(ended.expectSuccess().out());

    assertThat(ended.lines()).hasSize(1);
    assertThat(look.path("healthy").asBoolean()).isTrue();
    assertThat(look.path("brokers").path(0).path("answer_ms").asDouble()).isPositive();
    JsonNode its = named(look.path("topics"), "topic", topic);
    assertThat(its.path("bytes").asLong()).isPositive();
    assertThat(its.path("records_in_per_second").asDouble(-1)).isZero();
    JsonNode behind = named(look.path("groups"), "group", group);
    assertThat(behind.path("lag").asInt()).isEqualTo(RECORDS - COMMITTED);
    assertThat(behind.path("behind_ms").asLong()).isPositive();
  }

  @Test
  void withoutATerminalAPageIsPrinted() {
    String topic = filledTopic();

    assertThat(top("--interval", "1").expectSuccess().out())
        .contains("\nhealthy: all", "\nBROKERS 1", "\nTOPICS ", "\n" + topic + " ", "\nGROUPS ")
        .doesNotContain("\033");
  }

  @Test
  void theTerminalIsGivenBackAfterQAndAfterCtrlC() {
    String topic = filledTopic();
    for (String end : new String[] {"q", CTRL_C}) {
      try (Terminal terminal = Terminal.of("top", "-b", BROKER.bootstrap(), "--interval", "1")) {
        Await.untilTrue("the topic is shown", () -> terminal.screen().contains(topic));
        assertThat(terminal.screen()).contains(SECOND_SCREEN).doesNotContain(FIRST_SCREEN);
        terminal.type(end);
        assertThat(terminal.awaitEnd()).isEqualTo(end.equals("q") ? 0 : 130);
        assertThat(terminal.screen()).endsWith(FIRST_SCREEN);
      }
    }
  }

  private static Program.Ended top(String... words) {
    return Millrace.command(
            Stream.concat(Stream.of("top", "-b", BROKER.bootstrap()), Stream.of(words))
                .toArray(String[]::new))
        .run();
  }

  private static JsonNode named(JsonNode all, String key, String name) {
    return StreamSupport.stream(all.spliterator(), false)
        .filter(each -> each.path(key).asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static String lagging(String topic) {
    String group = Suite.unique("slow");
    try (Consumer<String, String> consumer = BROKER.clients().consumer("group.id", group)) {
      consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(COMMITTED)));
    }
    return group;
  }

  private static String filledTopic() {
    String topic = BROKER.clients().topic("top", 1);
    BROKER
        .clients()
        .produce(RECORDS, i -> new ProducerRecord<>(topic, "value-" + i), "acks", "all");
    return topic;
  }
}
