package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `millrace user` at a cluster that nobody can reach without a password. Its first user was made
/// when it was formatted.
@OnlyMillrace
@Smoke
class UserCommandTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("users");
  private static final NodeProcess NODE = new NodeProcess(DIRECTORY);
  private static final String CLIENTS = NODE.address("CLIENTS");

  private static Commands commands;

  @BeforeAll
  static void start() throws IOException {
    NODE.with(
        """
        listeners=NODES://127.0.0.1:0,CLIENTS://%s,CONTROLLER://127.0.0.1:%d
        listener.security.protocol.map=NODES:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
        inter.broker.listener.name=NODES
        listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
        """
            .formatted(CLIENTS, NODE.port("CONTROLLER")));
    Path password = Files.writeString(DIRECTORY.resolve("password"), "of-admin\n");
    NODE.start("--add-scram", "SCRAM-SHA-512=[name=admin,password-file=" + password + "]")
        .awaitReady();
    commands = new Commands(CLIENTS);
  }

  @AfterAll
  static void stop() {
    commands.close();
    NODE.stop();
  }

  private static Program.Ended as(String user, String password, String input, String... words)
      throws IOException {
    Path settings = DIRECTORY.resolve(user + ".properties");
    Files.writeString(
        settings,
        """
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
        username="%s" password="%s";
        """
            .formatted(user, password));
    List<String> line = new ArrayList<>(List.of(words));
    line.addAll(List.of("--command-config", settings.toString()));
    return commands.run(line, input);
  }

  private static Program.Ended asAdmin(String input, String... words) throws IOException {
    return as("admin", "of-admin", input, words);
  }

  @Test
  void aUserIsAddedChangedAndRemoved() throws IOException {
    assertThat(asAdmin("", "user", "list").expectSuccess().lines())
        .contains("admin  SCRAM-SHA-512");

    assertThat(asAdmin("of-bob\n", "user", "add", "bob").expectSuccess().out())
        .contains("user bob added");
    Await.untilTrue("bob signs in", () -> as("bob", "of-bob", "", "topic", "list").exitCode() == 0);
    assertThat(asAdmin("again\n", "user", "add", "bob").err())
        .contains("user bob exists", "millrace user password bob");

    asAdmin("newer\n", "user", "password", "User:bob").expectSuccess();
    Await.untilTrue(
        "the new password counts", () -> as("bob", "newer", "", "topic", "list").exitCode() == 0);
    Program.Ended refused = as("bob", "of-bob", "", "topic", "list");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("invalid credentials").doesNotContain("of-bob");

    assertThat(asAdmin("", "user", "remove", "bob").expectSuccess().out())
        .contains("would be removed");
    assertThat(asAdmin("", "user", "list", "--json").out())
        .contains(
            "{\"user\":\"bob\",\"credentials\":[{\"mechanism\":\"SCRAM-SHA-512\",\"iterations\":4096}]}");
    asAdmin("", "user", "remove", "bob", "--execute").expectSuccess();
    Await.untilTrue("bob is gone", () -> as("bob", "newer", "", "topic", "list").exitCode() == 1);
    assertThat(asAdmin("", "user", "remove", "bob").err()).contains("there is no user bob");
  }

  @Test
  void removingYourOwnUserNeedsConsent() throws IOException {
    asAdmin("of-carol\n", "user", "add", "carol").expectSuccess();
    Await.untilTrue(
        "carol signs in", () -> as("carol", "of-carol", "", "topic", "list").exitCode() == 0);

    Program.Ended refused = as("carol", "of-carol", "", "user", "remove", "carol", "--execute");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("This is your own user", "--accept loses-access");

    as("carol", "of-carol", "", "user", "remove", "carol", "--execute", "--accept", "loses-access")
        .expectSuccess();
  }
}
