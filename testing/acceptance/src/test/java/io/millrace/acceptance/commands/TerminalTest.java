package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Terminal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Commands as a person meets them: in a terminal.
class TerminalTest {
  /// A progress line comes after one second.
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(3);

  @RegisterExtension static final Broker broker = Broker.judged();

  @Test
  void nothingIsDrawnOverWhatOneTypes() {
    String topic = broker.clients().topic("typed", 1);
    try (Terminal terminal = Terminal.of("produce", topic, "-K", ":", "-b", broker.bootstrap())) {
      Await.untilTrue("it asks for records", () -> terminal.screen().contains("Ctrl-D"));
      terminal.type("k:one\n");
      Await.untilTrue("the record is there", () -> broker.clients().readAll(topic).size() == 1);
      long startNs = System.nanoTime();
      terminal.type("k:tw");
      Await.untilTrue(
          "a progress line would have come",
          () -> System.nanoTime() - startNs > LONG_ENOUGH.toNanos());
      assertThat(terminal.screen()).endsWith("k:tw").doesNotContain("records to");

      terminal.type("o\nslip\nk:three\n");
      assertThat(terminal.end()).isZero();
      assertThat(terminal.screen()).contains("not sent: line 3", "3 records to " + topic);
    }
    assertThat(broker.clients().readAll(topic))
        .extracting(ConsumerRecord::value)
        .containsExactly("one", "two", "three");
  }

  @Test
  void aGroupsNameForgesNoLineAndCommandsNoTerminalBehindAPipe() {
    var start =
        Map.of(new TopicPartition(broker.clients().topic("read", 1), 0), new OffsetAndMetadata(0));
    String group = "one\ntwo\033[2J";
    Clients.get(broker.clients().admin().alterConsumerGroupOffsets(group, start).all());

    for (String command : List.of("list", "lag")) {
      assertThat(
              Millrace.command("group", command, "-b", broker.bootstrap())
                  .run()
                  .expectSuccess()
                  .out())
          .contains("one\\ntwo\\x1b[2J")
          .doesNotContain("\033");
    }
  }

  @Test
  void recordsCannotCommandTheTerminal() {
    String topic = broker.clients().topic("hostile", 1);
    try (Producer<String, String> producer = broker.clients().producer()) {
      producer.send(new ProducerRecord<>(topic, "\033]0;title\007\u009b2J", "\033[2Jgone\rhere"));
    }
    String[][] forms = {{"-K", " "}, {"--json"}, {"-f", "%k %v\\n"}};
    for (String[] form : forms) {
      String[] words = {"consume", topic, "--from-beginning", "-e", "-b", broker.bootstrap()};
      String[] all =
          java.util.stream.Stream.of(words, form)
              .flatMap(java.util.Arrays::stream)
              .toArray(String[]::new);
      try (Terminal terminal = Terminal.of(all)) {
        assertThat(terminal.awaitEnd()).isZero();
        assertThat(terminal.screen())
            .contains("gone")
            .doesNotContain("\033[2J", "\033]0", "\u009b", "gone\r");
      }
    }
  }
}
