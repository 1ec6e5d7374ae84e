package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three nodes of which one is down, then two: the commands say what cannot be written or read, and
/// why.
@OnlyMillrace
class MissingBrokersTest {
  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("missing"), PreferredLeaders.DISABLED);

  @Test
  void theCommandsSayWhatIsMissing() throws IOException {
    CLUSTER.millrace(
        "topic", "create", "strict", "-p", "1", "-r", "3", "--config", "min.insync.replicas=3");
    CLUSTER.millrace("topic", "create", "single", "-p", "3", "-r", "1");
    CLUSTER.millrace("topic", "create", "orders", "-p", "3");
    assertThat(CLUSTER.millrace("health", "--strict", "--wait", "60")).startsWith("healthy");
    Path lines = Files.writeString(CLUSTER.directory().resolve("lines"), "one\n");

    CLUSTER.kill(3);
    try (Program.Running patient = produce(lines, 60)) {
      Await.untilTrue("the reason is told", () -> patient.err().contains("NOT_ENOUGH_REPLICAS"));
      assertThat(patient.isAlive()).as("it goes on trying").isTrue();
      CLUSTER.restart(3);
      Program.Ended ended = patient.awaitEnd(Duration.ofSeconds(90));
      assertThat(ended.expectSuccess().err()).contains("1 records to strict");
    }

    CLUSTER.kill(3);
    try (Program.Running impatient = produce(lines, 8)) {
      // Until the broker is fenced, its partitions still have a leader.
      Await.untilTrue(
          "the broker is missed", () -> impatient.err().contains("NOT_ENOUGH_REPLICAS"));
      Program.Ended away = CLUSTER.run("consume", "single", "--from-beginning", "-e");
      assertThat(away.exitCode()).isEqualTo(3);
      assertThat(away.err()).contains("no running broker has single").doesNotContain("\tat ");

      Program.Ended refused = impatient.awaitEnd(Duration.ofSeconds(90));
      assertThat(refused.exitCode()).as(refused.err()).isEqualTo(1);
      assertThat(refused.err())
          .contains("line 1 was not written: strict-0: NOT_ENOUGH_REPLICAS")
          .doesNotContain("is the node running", "quorum", "\tat ");
    }

    CLUSTER.kill(2);
    Program.Ended health =
        Await.until(
            "the quorum leader has resigned",
            () -> CLUSTER.run("health", "--timeout", "8"),
            ended -> ended.out().contains("no controller"));
    assertThat(health.exitCode()).isEqualTo(1);
    assertThat(health.out())
        .startsWith("NOT healthy: of 7 partitions, 6 cannot be written")
        .contains("no controller responded in time", "start broker")
        .contains("127.0.0.1:" + CLUSTER.nodes().get(1).path("port").asInt());
    assertThat(CLUSTER.run("cluster", "status", "--timeout", "8").exitCode()).isEqualTo(1);
    commandsNameTheQuorum();
  }

  private static void commandsNameTheQuorum() {
    List<List<String>> commands =
        Stream.of(
                "produce orders",
                "produce unknown",
                "consume orders --from-beginning -e",
                "consume orders -g readers -e",
                "consume orders --share-group workers -n 1",
                "topic create one",
                "topic create two three",
                "config set topic orders retention.ms=1000000000",
                "group list",
                "quorum describe")
            .map(command -> List.of((command + " --timeout 15").split(" ")))
            .toList();
    try (var process = new Commands(CLUSTER.bootstrap())) {
      assertThat(process.runConcurrently(commands, "one\n"))
          .allSatisfy(ended -> {
            assertThat(ended.exitCode()).isIn(1, 3);
            assertThat(ended.err()).contains("quorum is down").doesNotContain("another server");
          });
    }
  }

  /// Beside the test, as a process of its own.
  private static Program.Running produce(Path lines, int timeoutSeconds) {
    return Millrace.command(
            "produce",
            "strict",
            "-f",
            lines.toString(),
            "--timeout",
            "" + timeoutSeconds,
            "-b",
            CLUSTER.bootstrap())
        .start();
  }
}
