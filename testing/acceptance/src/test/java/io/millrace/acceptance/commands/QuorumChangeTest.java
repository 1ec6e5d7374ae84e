package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The voters of a running quorum change, by our commands and by Kafka's tool.
@OnlyMillrace
class QuorumChangeTest {
  @RegisterExtension
  static final LocalCluster CLUSTER = new LocalCluster(Suite.scratchDirectory("quorum"));

  /// The leader lists the old directory among the observers for minutes: the new one must be taken.
  @Test
  void aControllerWhoseDiskWasReplacedVotesAgain() {
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      int id = quorum(clients).leaderId() % 3 + 1;
      JsonNode node = CLUSTER.nodes().get(id - 1);
      Uuid lost = voter(clients, id).orElseThrow();

      CLUSTER.kill(id);
      Suite.delete(Path.of(node.path("dir").asText()));
      CLUSTER.restart(id);
      String endpoint = "127.0.0.1:" + node.path("controller_port").asInt();
      String add = "millrace quorum add " + id + " --endpoint " + endpoint;
      awaitStrictFailure("millrace quorum remove " + id + " && " + add);

      CLUSTER.millrace("quorum", "remove", "" + id);
      assertThat(voter(clients, id)).isEmpty();
      awaitStrictFailure("make it a voter: " + add);

      CLUSTER.millrace("quorum", "add", "" + id, "--endpoint", endpoint);
      CLUSTER.millrace("health", "--strict", "--wait", "100");

      Uuid added = voter(clients, id).orElseThrow();
      assertThat(added).isNotEqualTo(lost);

      Path properties = CLUSTER.directory().resolve("node-" + id + ".properties");
      assertThat(
              kafkasTool(
                  "remove-controller",
                  "--controller-id",
                  "" + id,
                  "--controller-directory-id",
                  added.toString()))
          .contains("KRaft controller " + id);
      assertThat(voter(clients, id)).isEmpty();
      assertThat(kafkasTool("--command-config", properties.toString(), "add-controller"))
          .contains("controller " + id);
      Await.until(
          "the same directory votes again",
          () -> voter(clients, id),
          directory -> directory.equals(Optional.of(added)));
    }
  }

  private static void awaitStrictFailure(String remedy) {
    String report =
        Await.until(
            "health names the remedy",
            () -> Commands.run(List.of("health", "--strict", "-b", CLUSTER.bootstrap())).out(),
            out -> out.contains(remedy));
    assertThat(report).contains("NOT healthy");
  }

  private static String kafkasTool(String... words) {
    String[] all = new String[words.length + 2];
    all[0] = "--bootstrap-server";
    all[1] = CLUSTER.bootstrap();
    System.arraycopy(words, 0, all, 2, words.length);
    return KafkaTool.METADATA_QUORUM.run(all).expectSuccess().out();
  }

  private static QuorumInfo quorum(Clients clients) {
    return Clients.get(clients.admin().describeMetadataQuorum().quorumInfo());
  }

  /// The directory with which a node votes.
  private static Optional<Uuid> voter(Clients clients, int id) {
    return quorum(clients).voters().stream()
        .filter(voter -> voter.replicaId() == id)
        .map(ReplicaState::replicaDirectoryId)
        .findFirst();
  }
}
