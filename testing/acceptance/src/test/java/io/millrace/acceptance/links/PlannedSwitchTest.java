package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@OnlyMillrace
class PlannedSwitchTest {
  @AutoClose private final NodeProcess east = Linking.node();
  @AutoClose private final NodeProcess west = Linking.node();

  @Test
  void librdkafkaAbortsATransactionOnAMovedTopicAndContinues() {
    String moved = mirrorTopic();
    Linking.execute(west, "reverse peer");
    String local = east.clients().topic("local", 1);

    var client =
        Program.ofSystem(
            "/usr/bin/python3",
            "python3-confluent-kafka",
            Suite.basedir().resolve("clients/python/moved.py").toString(),
            east.bootstrap(),
            moved,
            local);

    assertThat(client.run().expectSuccess().lines()).containsExactly("aborted", "committed");
  }

  @Test
  void theSourceAcceptsWritesAgainIfTheMirrorCannotCatchUp() {
    String topic = mirrorTopic();
    east.run("quota set client default consumer_byte_rate=1000").expectSuccess();
    Topics.write(east.clients(), topic, "x".repeat(100_000), 30);

    var result =
        Commands.run(
            List.of(
                "link", "reverse", "peer", "--execute", "--timeout=10", "-b", west.bootstrap()));

    assertThat(result.err()).contains("to reach offset 31", "the source accepts writes again");
    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(west.run("link status peer").out()).contains("MIRRORING");
    Topics.write(east.clients(), topic, "accepted", 1);
  }

  private String mirrorTopic() {
    Linking.startPair(east, west);
    String topic = east.clients().topic("orders", 1);
    Topics.write(east.clients(), topic, "mirrored", 1);
    Linking.execute(west, "create peer");
    Topics.awaitEqual(east.clients(), west.clients(), topic);
    return topic;
  }
}
