package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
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
  private final Cluster east = clusters.east;
  private final Cluster west = clusters.west;

  static Stream<Release> releases() {
    return Release.having(LinkedClusters.WEST + ".zip");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyLinkKeepsItsStateAndContinues(Release release) throws IOException {
    // Each is compared while the other is down, because healing starts when they meet.
    open(release, LinkedClusters.WEST, west);
    assertThat(west.run("acl list")).contains("alice");
    assertThat(west.run("quota list")).contains("1234567");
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
    west.start();

    mirrorsContinue();
    divergedRecordsAreReported();
    if (Files.exists(release.file(LinkedClusters.SWITCHES))) {
      theLedgerContinues(release);
    }
    copiesFollowTheSource();
    switchesComplete();
  }

  private void mirrorsContinue() {
    assertThat(west.read("paused")).hasSize(3);
    west.run("link resume paused --execute");
    assertMirrored(east, "mirroring", "leased", "paused");
    assertMirrored(west, "reversed", "healed", "unhealed");
    east.append("prefixed");
    Await.untilAsserted(
        "the prefixed mirror follows", () -> assertThat(west.read("east.prefixed")).hasSize(5));
    west.append("promoted");
  }

  private void divergedRecordsAreReported() {
    for (String link : List.of("healed", "unhealed")) {
      west.awaitOutput("link report " + link, link + ".diverged");
      assertThat(east.read(link + ".diverged"))
          .extracting(ConsumerRecord::value)
          .containsExactly("value 3 of 5", "value 4 of 5");
    }
  }

  private void theLedgerContinues(Release release) throws IOException {
    assertThat(Files.readAllLines(release.file(LinkedClusters.SWITCHES)))
        .isNotEmpty()
        .isSubsetOf(clusters.switches());
    west.run("link resume gapped --accept loses-records --execute");
    assertThat(LinkedClusters.status(west))
        .contains(
            "gapped/gaps/0/from_offset=3",
            "gapped/gaps/0/offsets=2",
            "gapped/gaps/0/acknowledged=true");
  }

  /// A link removes only the ACLs and quotas that it has stored as its own copies.
  private void copiesFollowTheSource() {
    east.run("acl remove alice --execute");
    east.run("quota delete user alice");
    Await.untilAsserted(
        "the copies are removed",
        () -> assertThat(west.run("acl list") + west.run("quota list")).doesNotContain("alice"));
  }

  private void switchesComplete() {
    west.awaitOutput("link status mirroring", "whole transactions");
    west.run("link failover mirroring --execute");
    assertThat(west.read("mirroring")).as("without the aborted transaction").hasSize(9);
    west.run("link reverse leased --execute");
    assertMirrored(west, "mirroring", "leased");
    west.run("link failover deleted --execute");
    west.append("deleted");
  }

  private void assertMirrored(Cluster primary, String... topics) {
    for (String topic : topics) {
      primary.append(topic);
      clusters.awaitEqual(topic);
    }
  }

  private static void open(Release release, String name, Cluster cluster) throws IOException {
    cluster.open(release, name);
    List<String> recorded = Files.readAllLines(release.file(name + ".txt"));
    Await.untilAsserted(
        "the links of " + name + " are loaded",
        () -> assertThat(recorded).isSubsetOf(LinkedClusters.status(cluster)));
  }

  private static void assertReadOnly(Cluster cluster, Class<?> error, String... topics) {
    try (var producer = cluster.clients().producer("enable.idempotence", false, "retries", 0)) {
      for (String topic : topics) {
        assertThatThrownBy(() -> Writing.send(producer, topic, 1, 0, 1), topic).isInstanceOf(error);
      }
    }
  }
}
