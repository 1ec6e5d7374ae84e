package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's build opens the [LinkedClusters] of each release, and continues every link.
@OnlyMillrace
class StoredLinksTest {
  @AutoClose private final LinkedClusters clusters = new LinkedClusters();
  private final TestCluster east = clusters.east;
  private final TestCluster west = clusters.west;

  static Stream<Release> releases() {
    return Release.having(LinkedClusters.WEST + ".zip");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyLinkKeepsItsStateAndContinues(Release release) throws IOException {
    // Each is compared while the other is down, because healing starts when they meet.
    open(release, LinkedClusters.WEST, west);
    assertThat(west.succeed("acl list")).contains("alice");
    assertThat(west.succeed("quota list")).contains("1234567");
    assertReadOnly(
        west,
        PolicyViolationException.class,
        "mirroring",
        "leased",
        "east.prefixed",
        "paused",
        "deleted");
    west.node(1).stop();
    open(release, LinkedClusters.EAST, east);
    assertReadOnly(east, NotEnoughReplicasException.class, "leased", "promoted");
    assertReadOnly(east, PolicyViolationException.class, "reversed", "healed");
    open(release, LinkedClusters.WITNESS, clusters.witness);
    west.serve();

    mirrorsContinue();
    divergedRecordsAreReported();
    if (Files.exists(release.file(LinkedClusters.SWITCHES))) {
      theLedgerContinues(release);
    }
    copiesFollowTheSource();
    switchesComplete();
  }

  private void mirrorsContinue() {
    assertThat(Stored.read(west, "paused")).hasSize(3);
    west.succeed("link resume paused --execute");
    assertMirrored(east, "mirroring", "leased", "paused");
    assertMirrored(west, "reversed", "healed", "unhealed");
    Stored.append(east, "prefixed");
    Await.untilAsserted(
        "the prefixed mirror follows",
        () -> assertThat(Stored.read(west, "east.prefixed")).hasSize(5));
    Stored.append(west, "promoted");
  }

  private void divergedRecordsAreReported() {
    for (String link : List.of("healed", "unhealed")) {
      west.awaitSuccess("link report " + link, link + ".diverged");
      assertThat(Stored.read(east, link + ".diverged"))
          .extracting(ConsumerRecord::value)
          .containsExactly("value 3 of 5", "value 4 of 5");
    }
  }

  private void theLedgerContinues(Release release) throws IOException {
    assertThat(Files.readAllLines(release.file(LinkedClusters.SWITCHES)))
        .isNotEmpty()
        .isSubsetOf(clusters.switches());
    west.succeed("link resume gapped --accept loses-records --execute");
    assertThat(LinkedClusters.status(west))
        .contains(
            "gapped/gaps/0/from_offset=3",
            "gapped/gaps/0/offsets=2",
            "gapped/gaps/0/acknowledged=true");
  }

  /// A link removes only the ACLs and quotas that it has stored as its own copies.
  private void copiesFollowTheSource() {
    east.succeed("acl remove alice --execute");
    east.succeed("quota delete user alice");
    Await.untilAsserted(
        "the copies are removed",
        () ->
            assertThat(west.succeed("acl list") + west.succeed("quota list"))
                .doesNotContain("alice"));
  }

  private void switchesComplete() {
    west.awaitSuccess("link status mirroring", "whole transactions");
    west.succeed("link failover mirroring --execute");
    assertThat(Stored.read(west, "mirroring")).as("without the aborted transaction").hasSize(9);
    west.succeed("link reverse leased --execute");
    assertMirrored(west, "mirroring", "leased");
    west.succeed("link failover deleted --execute");
    Stored.append(west, "deleted");
  }

  private void assertMirrored(TestCluster primary, String... topics) {
    for (String topic : topics) {
      Stored.append(primary, topic);
      clusters.awaitEqual(topic);
    }
  }

  private static void open(Release release, String name, TestCluster cluster) throws IOException {
    Stored.open(cluster, release, name);
    List<String> recorded = Files.readAllLines(release.file(name + ".txt"));
    Await.untilAsserted(
        "the links of " + name + " are loaded",
        () -> assertThat(recorded).isSubsetOf(LinkedClusters.status(cluster)));
  }

  private static void assertReadOnly(TestCluster cluster, Class<?> error, String... topics) {
    try (var producer = cluster.clients().producer("enable.idempotence", false, "retries", 0)) {
      for (String topic : topics) {
        assertThatThrownBy(() -> Writing.send(producer, topic, 1, 0, 1), topic).isInstanceOf(error);
      }
    }
  }
}
