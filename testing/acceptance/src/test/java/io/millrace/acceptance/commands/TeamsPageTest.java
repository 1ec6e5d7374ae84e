package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.ManualPage;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Runs `docs/operate/teams.md`, and then tries the guards on the cluster that it leaves.
@OnlyMillrace
class TeamsPageTest {
  private static final Path HOME = Suite.scratchDirectory("teams");
  private static final int PORT = FreePorts.chooseRange(2);
  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "XDG_DATA_HOME", HOME.toString(),
          "XDG_CONFIG_HOME", HOME.toString(),
          "MILLRACE_BOOTSTRAP", "127.0.0.1:" + PORT);

  private static Program.Running node;
  private static Commands commands;
  private static Program.Ended pageRun;
  private static Program.Ended secondRun;

  @BeforeAll
  static void runThePage() throws IOException {
    node = inHome(Millrace.command("dev", "--secure", "--dir", "dev", "--port", "" + PORT)).start();
    Await.untilTrue("the node is ready", () -> node.out().contains("Kafka's tools:"));
    commands = new Commands(ENVIRONMENT);
    var page = new ManualPage("operate/teams.md");
    String job = page.blocks("yaml").getFirst().replaceFirst("(?s).*run: ", "");
    pageRun =
        shell(String.join("", page.blocks("sh")) + "CLIENT=$(cat dev/client.properties)\n" + job)
            .expectSuccess();
    secondRun = admin("apply -f ~/kafka --secrets ~/secrets --prune --execute", "");
  }

  @AfterAll
  static void stop() {
    commands.close();
    node.terminate().awaitEnd(Duration.ofSeconds(60));
  }

  private static Program inHome(Program program) {
    Program result = program.in(HOME);
    for (var variable : ENVIRONMENT.entrySet()) {
      result = result.with(variable.getKey(), variable.getValue());
    }
    return result;
  }

  private static Program.Ended shell(String script) {
    String function = "millrace() { '" + Millrace.launcher() + "' \"$@\"; }\n";
    return inHome(Program.of(Path.of("/usr/bin/env"), "bash", "-ec", function + script))
        .within(Duration.ofMinutes(3))
        .run();
  }

  private static Program.Ended admin(String line, String input) {
    return commands.run(List.of(line.replace("~", HOME.toString()).split(" ")), input);
  }

  private static Program.Ended team(String line, String input) {
    return admin(line + " --command-config ~/orders.properties", input);
  }

  private static String topic(String name, int partitions) {
    return """
    ---
    {apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: %s},
     spec: {partitions: %d, config: {retention.bytes: 1000000}}}
    """
        .formatted(name, partitions);
  }

  private static String user(String name, String password) {
    return """
    {apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: %s}, spec: {authentication: {type: scram-sha-512}}}
    ---
    {apiVersion: v1, kind: Secret, metadata: {name: %1$s}, stringData: {password: '%s'}}
    """
        .formatted(name, password);
  }

  @Test
  void threeTeamsGetFromAnEmptyClusterToADriftCheck() throws IOException {
    assertThat(pageRun.out())
        .contains("+ user billing", "+ limits of prefix search.", "+ topic orders.created")
        .contains("! ACL ALLOW User:search", "\ndrift\n", "- ACL ALLOW User:search")
        .endsWith("no differences\nno differences\n")
        .doesNotContain(Files.readString(HOME.resolve("secrets/orders/password")).strip());
    assertThat(secondRun.expectSuccess().lines()).containsExactly("no differences");
    assertThat(secondRun.err()).contains("passwords of admin, which");
  }

  @Test
  void anExportChangesNothing() {
    String files = admin("export", "").expectSuccess().out();

    assertThat(files).contains("maxDiskBytes: 500000000000").doesNotContain("password");
    admin("apply -f - --check --prune", files).expectSuccess();
    team("apply -f - --check", team("export", "").expectSuccess().out()).expectSuccess();
  }

  @Test
  void aTeamIsHeldToItsLimitsBeforeAnythingChanges() {
    var refused = team("apply -f - --execute", topic("orders.small", 1) + topic("orders.big", 300));

    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("standard input:5: topic orders.big", "50");
    assertThat(admin("topic list", "").out()).doesNotContain("orders.small");
  }

  @Test
  void whatATeamCannotSeeIsNeitherEqualNorAbsent() {
    admin("apply -f - --execute", topic("billing.paid", 1)).expectSuccess();

    var check =
        team("apply -f ~/kafka/platform/billing.yaml -f - --check", topic("billing.paid", 1));
    var export = team("export", "").expectSuccess();

    assertThat(check.exitCode()).isEqualTo(1);
    assertThat(check.out()).doesNotContain("+ ");
    assertThat(check.err()).contains("topic billing.paid", "ACLs of billing", "prefix billing.");
    assertThat(export.out()).contains("orders.created").doesNotContain("billing", "'*'");
    assertThat(export.err()).contains("not exported: the topics that you may not see");
    assertThat(team("apply -f ~/kafka/platform/scope.yaml --check", "").err())
        .contains("undeclared topics in *");
  }

  @Test
  void aTeamPrunesItsPrefixIntoTheTrash() {
    team("apply -f - --execute", topic("orders.old", 1) + topic("orders.app-changelog", 1))
        .expectSuccess();

    assertThat(team("apply -f ~/kafka/orders --prune --execute", "").expectSuccess().lines())
        .filteredOn(it -> it.startsWith("- "))
        .containsExactly("- topic orders.old");
    Await.untilTrue(
        "it is in the trash", () -> admin("trash list", "").out().contains("orders.old"));
  }

  @Test
  void aPasswordIsSetOnlyIfItDiffers() {
    String password = "quote\" slash\\ é";
    admin("apply -f - --execute", user("app", "first")).expectSuccess();

    assertThat(admin("apply -f - --check", user("app", password)).exitCode()).isEqualTo(1);
    assertThat(admin("apply -f - --execute", user("app", password)).expectSuccess().out())
        .contains("~ user app", "new password")
        .doesNotContain("slash");
    Await.untilTrue(
        "it is accepted", () -> admin("apply -f - --check", user("app", password)).exitCode() == 0);
  }

  @Test
  void theCallersOwnPasswordNeedsConsent() {
    assertThat(admin("apply -f - --execute", user("admin", "other")).err())
        .contains("your own user", "--accept loses-access");
  }

  @Test
  void theNodesRightsAreNotPruned() {
    admin("acl allow replicator cluster-action cluster", "").expectSuccess();
    admin("acl allow replicator read topic x", "").expectSuccess();
    admin("acl allow reader read topic x", "").expectSuccess();
    String files =
        admin("export --prefix none", "").out().replace("groups:", "acls: [re*]\n  groups:")
            + "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: reader}}";

    assertThat(admin("apply -f - --prune --execute", files).expectSuccess().out())
        .contains("- ACL ALLOW User:reader", "a node may use this user")
        .doesNotContain("- ACL ALLOW User:replicator");
  }
}
