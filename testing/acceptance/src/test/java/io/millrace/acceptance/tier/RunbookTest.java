package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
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
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs the commands of docs/operate/recovery.md, with the test's paths and addresses.
@OnlyMillrace
class RunbookTest {
  private final SharedStore store = new SharedStore();
  private final Path scratch = Suite.scratchDirectory("runbook");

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
    commit(member.clients(), topic.partition, 5);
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
    runbook.forEach(command -> online(cluster, command));

    assertThat(get(member.clients().admin().describeMetadataQuorum().quorumInfo()).voters())
        .hasSize(3);
    assertThat(cluster.millrace("health", "--json"))
        .doesNotContain("metadata_restored", "log_unlisted");
    topic.transact();
    topic.write();
    topic.assertReadable();
    assertThat(committed(member.clients(), topic.partition)).isEqualTo(5);
  }

  @Test
  void everythingIsLostButTheBucket() throws IOException {
    Path keys = Files.writeString(scratch.resolve("keys"), "Q".repeat(43) + "=\n");
    String[] settings = {
      "backup.key.file=" + keys,
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:ANONYMOUS"
    };
    SharedStore.Member lost = store.start(settings);
    TieredTopic topic = store.offloadedTopic(lost);
    long remoteEnd = topic.offset(OffsetSpec.latestTiered()) + 1;
    commit(lost.clients(), topic.partition, topic.offset(OffsetSpec.latest()));
    get(
        lost.clients()
            .admin()
            .alterUserScramCredentials(
                List.of(
                    new UserScramCredentialUpsertion(
                        "alice",
                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                        "secret")))
            .all());
    Path file = scratch.resolve("prod.backup");
    Stream.of(
            "topic create plain -p 3",
            "config set topic plain retention.ms=86400000",
            "acl allow alice read topic plain",
            "quota set user alice producer_byte_rate=1MB",
            "backup create",
            "backup create --file " + file)
        .forEach(command -> online(lost.cluster(), command));
    List<String> before = definitions(lost.cluster());
    SharedStore.Member successor = store.start(settings);
    Deque<String> runbook = runbook("Everything is lost but the bucket", successor.cluster());
    assertThat(
            successor.cluster().run("backup", "restore", "--store", store.url, "--execute").err())
        .contains("--accept two-writers");
    assertThat(online(successor.cluster(), "user list")).doesNotContain("alice");
    lost.cluster().kill(1);

    assertThat(offline(runbook.remove())).endsWith("\nok\n");
    assertThat(online(successor.cluster(), runbook.remove()))
        .contains(
            "lacks: the records of topics that are not tiered: plain",
            "creates user alice",
            "planned");
    runbook.forEach(command -> online(successor.cluster(), command));

    assertThat(definitions(successor.cluster())).isEqualTo(before);
    assertThat(committed(successor.clients(), topic.partition)).isEqualTo(remoteEnd);
    assertThat(online(successor.cluster(), "backup restore --execute --file " + file))
        .doesNotContain("creates", "different user");
    topic.moveTo(successor.clients(), remoteEnd);
    topic.transact();
    topic.assertReadable();
  }

  private static List<String> definitions(LocalCluster cluster) {
    return Stream.of(
            "topic list", "config describe topic plain", "acl list", "quota list", "user list")
        .map(command -> online(cluster, command))
        .toList();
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

  private static void commit(Clients clients, TopicPartition partition, long offset) {
    clients.commit("billing", partition, offset);
  }

  private static long committed(Clients clients, TopicPartition partition) {
    return clients.committed("billing").get(partition).offset();
  }
}
