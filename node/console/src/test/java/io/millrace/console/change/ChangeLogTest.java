package io.millrace.console.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.text.ShellWords;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Lines of the audit log as people read them, and commands as they paste them.
class ChangeLogTest {

  @Test
  void aChangeIsASentenceWithItsUser() {
    var event =
        ChangeEvent.of(
            "{\"time\":\"2026-12-21T10:00:00Z\",\"node\":1,\"event\":\"change\","
                + "\"user\":\"User:alice\",\"address\":\"10.0.0.7\","
                + "\"request\":\"CreateTopics\",\"resource\":\"TOPIC\",\"name\":\"orders\","
                + "\"what\":\"partitions=3\",\"result\":\"NONE\"}");
    assertThat(Change.of(event, event))
        .isEqualTo(
            new Change(
                1_797_847_200_000L,
                "alice",
                "10.0.0.7",
                "Created topic orders: partitions=3",
                null,
                "TOPIC",
                "orders"));
  }

  @Test
  void whatWasRefusedOrIsCutOffIsNoChange() {
    assertThat(ChangeEvent.of("{\"event\":\"change\",\"result\":\"TOPIC_ALREADY_EXISTS\"}"))
        .isNull();
    assertThat(ChangeEvent.of("{\"event\":\"sign-in\",\"result\":\"NONE\"}")).isNull();
    assertThat(ChangeEvent.of("ge\",\"result\":\"NONE\"}")).isNull();
  }

  @Test
  void aCommandHoldsHostileNamesAsTheyAre() {
    assertThat(ShellWords.of(List.of("millrace", "a b", "it's $(x)", "\u001b[31m", "k=v")))
        .isEqualTo("millrace 'a b' 'it'\\''s $(x)' $'\\u001b[31m' k=v");
  }
}
