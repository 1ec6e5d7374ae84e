package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The audit log of a secure node, in its file and in its topic.
@OnlyMillrace
@Smoke
class AuditLogTest {
  private static final Path DIRECTORY = Suite.scratchDirectory("audit");
  private static final int PORT = FreePorts.choose(1).getFirst();
  private static final Path FILE = DIRECTORY.resolve("log/audit.log");

  private static Program ofUser(String... words) {
    return Millrace.command(words).with("XDG_DATA_HOME", DIRECTORY.resolve("home").toString());
  }

  private static Program.Ended command(String... words) {
    List<String> line = new ArrayList<>(Arrays.asList(words));
    line.addAll(List.of("-b", "127.0.0.1:" + PORT));
    return ofUser(line.toArray(String[]::new)).run();
  }

  private static boolean tells(List<String> lines, String... namesAndValues) throws IOException {
    ObjectMapper json = new ObjectMapper();
    for (String line : lines) {
      JsonNode event = json.readTree(line);
      boolean all = true;
      for (int i = 0; i < namesAndValues.length; i += 2) {
        all &= event.path(namesAndValues[i]).asText().equals(namesAndValues[i + 1]);
      }
      if (all) {
        return true;
      }
    }
    return false;
  }

  @Test
  void whoDidWhatIsInTheFileAndInTheTopic() throws IOException {
    try (Program.Running node =
        ofUser(
                "dev",
                "--secure",
                "--dir",
                DIRECTORY.resolve("node").toString(),
                "--port",
                String.valueOf(PORT),
                "--set",
                "audit.log.file=" + FILE,
                "--set",
                "audit.log.topic=audit")
            .start()) {
      Await.untilTrue("the node is ready", () -> node.out().contains("Kafka's tools:"));
      command("topic", "create", "orders").expectSuccess();
      command("topic", "create", "audit").expectSuccess();
      Path password = Files.writeString(DIRECTORY.resolve("password"), "of-alice\n");
      command("user", "add", "alice", "--password-file", password.toString()).expectSuccess();
      Path alice = DIRECTORY.resolve("alice.properties");
      Files.writeString(
          alice,
          Files.readString(DIRECTORY.resolve("node/client.properties"))
              .replaceFirst("username=.*", "username=\"alice\" password=\"of-alice\";"));
      Await.untilTrue(
          "alice signs in, and is refused",
          () ->
              command("topic", "delete", "orders", "--command-config", alice.toString())
                  .err()
                  .contains("uthoriz"));

      Await.untilTrue("the file tells", () -> isWhole(Files.readAllLines(FILE)));
      Await.untilTrue(
          "the topic tells",
          () -> isWhole(command("consume", "audit", "--from-beginning", "--exit-at-end").lines()));
      assertThat(Files.readString(FILE)).doesNotContain("of-alice");
      node.terminate().awaitEnd(Duration.ofSeconds(60));
    }
  }

  private static boolean isWhole(List<String> lines) throws IOException {
    return tells(lines, "event", "sign-in", "user", "User:alice", "mechanism", "SCRAM-SHA-512")
        && tells(lines, "event", "change", "user", "User:admin", "name", "orders", "result", "NONE")
        && tells(lines, "event", "change", "name", "alice", "what", "SCRAM-SHA-512 set")
        && tells(lines, "event", "refusal", "user", "User:alice", "name", "orders");
  }
}
