package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.process.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamedClusterTest {
  @TempDir static Path directory;

  private static ManagedNode production;
  private static ManagedNode staging;

  @BeforeAll
  static void start() throws Exception {
    production = new ManagedNode(directory.resolve("production"));
    staging = new ManagedNode(directory.resolve("staging"));
  }

  @AfterAll
  static void stop() {
    production.close();
    staging.close();
  }

  private static String file(String servers) throws Exception {
    Path file = Files.createTempFile(directory, "client", ".properties");
    return Files.writeString(file, "bootstrap.servers=" + servers + "\n").toString();
  }

  private static void createInBoth(String topic) throws Exception {
    for (ManagedNode node : new ManagedNode[] {production, staging}) {
      node.createTopic(topic, 1);
      ManagedNode.await(() -> has(node, topic));
    }
  }

  private static boolean has(ManagedNode node, String topic) {
    return node.image().topics().getTopic(topic) != null;
  }

  @Test
  void clientPropertiesSelectTheClusterAndThePlanNamesIt() throws Exception {
    String servers = "127.0.0.1:" + staging.port;
    String id = staging.admin.describeCluster().clusterId().get();
    createInBoth("a");
    createInBoth("b");

    CommandRun byFile = CommandRun.of("topic", "delete", "a", "--command-config", file(servers));
    CommandRun byOption =
        CommandRun.of(
            "topic",
            "delete",
            "b",
            "--command-config",
            file("127.0.0.1:" + production.port),
            "-Xbootstrap.servers=" + servers);

    assertThat(byFile.status()).as(byFile.err()).isEqualTo(ExitCode.OK);
    assertThat(byOption.err()).startsWith("cluster " + id + " at " + servers + " (-X)\n");
    ManagedNode.await(() -> !has(staging, "a") && !has(staging, "b"));
    assertThat(has(production, "a") && has(production, "b")).isTrue();
  }

  @Test
  void serversOfAnotherOrAnUnknownClusterAreRefused() throws Exception {
    createInBoth("kept");
    for (int port : new int[] {staging.port, FreePorts.choose(1).getFirst()}) {
      String servers = "127.0.0.1:" + port;
      for (String option :
          new String[] {"--command-config " + file(servers), "-Xbootstrap.servers=" + servers}) {
        CommandRun run = production.run("millrace topic delete kept " + option);

        assertThat(run.status()).as(run.err()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("disagree", servers, "127.0.0.1:" + production.port);
      }
    }
    assertThat(has(production, "kept") && has(staging, "kept")).isTrue();
  }

  @Test
  void otherAddressesOfTheSameClusterAreAccepted() throws Exception {
    for (String servers :
        new String[] {
          "localhost:" + production.port, "localhost:1, PLAINTEXT://127.0.0.1:" + production.port
        }) {
      CommandRun run = production.run("millrace topic list --command-config " + file(servers));

      assertThat(run.status()).as(run.err()).isEqualTo(ExitCode.OK);
    }
  }
}
