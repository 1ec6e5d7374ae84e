package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.ConsoleSession;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A user signs in by password, and gets what the ACLs give.
@OnlyMillrace
class ConsoleRightsTest {

  private static final List<Integer> PORTS = FreePorts.choose(3);
  private static final String BOOTSTRAP = "127.0.0.1:" + PORTS.getFirst();

  private final ConsoleSession console = new ConsoleSession("127.0.0.1:" + PORTS.get(2));

  @Test
  void aUserSeesAndChangesWhatTheAclsAllow() throws IOException, InterruptedException {
    Path directory = Suite.scratchDirectory("console");
    Path config =
        Files.writeString(
            directory.resolve("server.properties"),
            """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
            controller.listener.names=CONTROLLER
            log.dirs=%s
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            console.listener=127.0.0.1:%d
            """
                .formatted(PORTS.get(0), PORTS.get(1), directory.resolve("data"), PORTS.get(2)));
    try (Program.Running node =
        Millrace.command(
                "start",
                "-c",
                config.toString(),
                "--add-scram",
                "SCRAM-SHA-256=[name=alice,password=secret]")
            .start()) {
      Await.untilTrue("the node is ready", () -> node.err().contains("ready on"));
      command("topic", "create", "open", "hidden");
      command("acl", "allow", "alice", "read", "topic", "open");

      assertThat(console.get("session").body()).contains("\"signIn\":\"password\"");
      assertThat(console.signIn("alice", "wrong").statusCode()).isEqualTo(403);
      console.signIn("alice", "secret");

      assertThat(console.get("session").body()).contains("\"user\":\"alice\"");
      assertThat(console.get("topics").body()).contains("\"open\"").doesNotContain("hidden");
      assertThat(console.get("find?q=hid").body()).doesNotContain("\"topic\"");
      assertThat(console.get("topic?name=open").statusCode()).isEqualTo(200);
      assertThat(console.get("topic?name=hidden").body())
          .isEqualTo(console.get("topic?name=none").body());
      assertThat(console.get("topic/settings?name=open").statusCode()).isEqualTo(403);
      assertThat(console.get("changes").statusCode()).isEqualTo(403);
      assertThat(console.post("plan", "{\"kind\":\"delete-topic\",\"name\":\"open\"}").statusCode())
          .isEqualTo(403);
      assertThat(
              console.post("plan", "{\"kind\":\"delete-topic\",\"name\":\"hidden\"}").statusCode())
          .isEqualTo(404);

      console.post("session/end", "{}");
      assertThat(console.get("topics").statusCode()).isEqualTo(401);
      node.terminate().awaitEnd(Duration.ofSeconds(60));
    }
  }

  private static void command(String... words) {
    String[] line = Arrays.copyOf(words, words.length + 2);
    line[words.length] = "-b";
    line[words.length + 1] = BOOTSTRAP;
    Millrace.command(line).run().expectSuccess();
  }
}
