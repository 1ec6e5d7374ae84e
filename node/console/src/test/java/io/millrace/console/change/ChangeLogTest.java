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
  void aTrimAtSeveralLeadersIsOneChange() {
    var changes = new RecentChanges();
    changes.add(event(0, 1, "alice", "cli", "DeleteRecords", "records {0=5, 2=-1}", ""));
    changes.add(event(0, 2, "alice", "cli", "DeleteRecords", "records {1=7}", ""));
    changes.add(event(9, 2, "alice", "cli", "DeleteRecords", "records {1=8}", ""));
    changes.add(event(9, 2, "alice", "cli", "DeleteRecords", "records {1=9}", ""));

    assertThat(changes.newestFirst())
        .extracting(Change::what)
        .containsExactly(
            "Trimmed topic orders to orders-1=9",
            "Trimmed topic orders to orders-1=8",
            "Trimmed topic orders to orders-0=5, orders-1=7, orders-2=end");
  }

  @Test
  void aRestoreIsOneChangeIfAnotherNodeIsTheController() {
    var changes = new RecentChanges();
    changes.add(event(0, 3, "node", "forwarding-1", "CreateTopics", "partitions=1", ""));
    changes.add(event(1, 1, "alice", "cli", "/millrace/v1/trash/restore", "restore", "id"));

    assertThat(changes.newestFirst())
        .extracting(it -> it.who() + " " + it.what())
        .containsExactly("alice Changed topic orders: restore");
  }

  private static String event(
      int second, int node, String user, String client, String request, String what, String id) {
    return """
    {"time":"2026-12-21T10:00:0%dZ","node":%d,"event":"change","user":"User:%s","client":"%s",\
    "request":"%s","resource":"TOPIC","name":"orders","what":"%s","id":"%s","result":"NONE"}
    """
        .formatted(second, node, user, client, request, what, id);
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
