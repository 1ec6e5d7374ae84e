package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.ConsoleSession;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// A user signs in by password, and gets what the ACLs give.
@OnlyMillrace
class ConsoleRightsTest {

  private static final NodeProcess NODE = new NodeProcess(Suite.scratchDirectory("console"));
  private static final String BOOTSTRAP = NODE.address("PLAINTEXT");

  private final ConsoleSession console = new ConsoleSession(NODE.address("CONSOLE"));

  @Test
  void aUserSeesAndChangesWhatTheAclsAllow() throws IOException, InterruptedException {
    NODE.listeners("PLAINTEXT", "CONTROLLER")
        .with("node.id", 1)
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS")
        .with("console.listener", NODE.address("CONSOLE"));
    try (NODE) {
      NODE.start("--add-scram", "SCRAM-SHA-256=[name=alice,password=secret]").awaitReady();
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
      NODE.stop();
    }
  }

  private static void command(String... words) {
    String[] line = Arrays.copyOf(words, words.length + 2);
    line[words.length] = "-b";
    line[words.length + 1] = BOOTSTRAP;
    Millrace.command(line).run().expectSuccess();
  }
}
