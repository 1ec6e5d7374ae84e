package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs the commands of docs/operate/recovery.md, with the test's paths and addresses.
@OnlyMillrace
class RunbookTest {
  private final SharedStore store = new SharedStore();

  @AfterEach
  void stop() {
    store.close();
  }

  @Test
  void twoOfThreeControllersAreLost() throws IOException {
    SharedStore.Member member = store.start(LocalCluster::new, PreferredLeaders.DISABLED);
    LocalCluster cluster = member.cluster();
    var topic = new TieredTopic(member.clients(), 3);
    topic.transact();
    topic.write();
    member.clients().commit("billing", topic.partition, 5);
    cluster.awaitMetadata();
    Deque<String> runbook = runbook("A majority of the controllers is lost", cluster);
    assertThat(Commands.run(words(runbook.element() + " --execute --accept loses-records")).err())
        .contains("This node is running");
    List.of(3, 2, 1).forEach(cluster::kill);
    Suite.delete(cluster.directory().resolve("node-2"));

    assertThat(Commands.run(words(runbook.element() + " --execute")).err())
        .contains("--accept loses-records");
    assertThat(offline(runbook.remove()))
        .contains("voters [1, 2, 3] -> [1]", "lost brokers [2, 3]");
    offline(runbook.remove());
    cluster.restart(1);
    // Node 2 has a new disk, and node 3 returns with its old one.
    List.of(2, 3).forEach(cluster::restart);
    assertThat(get(member.clients().admin().describeMetadataQuorum().quorumInfo()).voters())
        .hasSize(1);
    Await.until("all replicas", () -> cluster.run("health"), health -> health.exitCode() == 0);
    // This cluster has no mirror. YearTest runs that step.
    assertThat(runbook.removeLast()).startsWith("link resume");
    runbook.forEach(command -> online(cluster, command));

    assertThat(get(member.clients().admin().describeMetadataQuorum().quorumInfo()).voters())
        .hasSize(3);
    assertThat(cluster.millrace("health", "--json"))
        .doesNotContain("metadata_restored", "log_unlisted");
    topic.transact();
    topic.write();
    topic.assertReadable();
    assertThat(member.clients().committed("billing").get(topic.partition).offset()).isEqualTo(5);
  }

  /// The commands in the code blocks of a section.
  private static Deque<String> runbook(String heading, LocalCluster cluster) throws IOException {
    String text =
        Files.readString(Path.of("../../docs/operate/recovery.md"))
            .replace(
                "server.properties", cluster.directory().resolve("node-1.properties").toString());
    for (JsonNode node : cluster.nodes()) {
      text =
          text.replace(
              "host" + node.path("id") + ":9093", "127.0.0.1:" + node.path("controller_port"));
    }
    return text.lines()
        .dropWhile(line -> !line.equals("## " + heading))
        .skip(1)
        .takeWhile(line -> !line.startsWith("#"))
        .map(String::strip)
        .filter(line -> line.startsWith("millrace "))
        .map(line -> line.substring("millrace ".length()))
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  private static String offline(String command) {
    return Commands.run(words(command)).expectSuccess().out();
  }

  private static String online(LocalCluster cluster, String command) {
    return cluster.millrace(words(command).toArray(String[]::new));
  }

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }
}
