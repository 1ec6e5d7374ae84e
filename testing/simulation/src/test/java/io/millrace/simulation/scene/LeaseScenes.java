package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkState;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.Scenario;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A link from `east` to `west` whose lease has the witness `north`.
public final class LeaseScenes {
  private static final int LEASE_MS = 3_000;
  private static final int BEYOND_LEASE_SECONDS = 4;

  private LeaseScenes() {}

  public static void aPrimaryWritesWhileItReachesOneOtherCluster() {
    LinkPair pair = leased();
    for (String lost : List.of("west", "north")) {
      pair.clusters.isolate(pair.clusters.site(lost));
      pair.runSeconds(BEYOND_LEASE_SECONDS);
      assertThat(pair.east.produce(ORDERS, lost)).isEqualTo(Errors.NONE);
      pair.clusters.heal();
      pair.runSeconds(2);
    }

    pair.clusters.isolate(pair.east);
    pair.east.leader(ORDERS).kill();
    pair.clusters.start();
    assertRefuses(pair.east);

    assertThat(pair.status(pair.east).problems())
        .singleElement()
        .asString()
        .contains("Brokers [1] refuse writes");
    SwitchScenes.assertKeepsOrder(
        pair,
        () -> {
          pair.east.apply(LinkOperations.DROP_LEASE, LINK);
          awaitWrite(pair, pair.east);
        });
    assertThat(pair.status(pair.east)).isNull();
  }

  public static void aFailoverEndsTheLeaseOfAPrimaryThatStillReachesTheWitness() {
    LinkPair pair = leased();
    pair.clusters.cut(pair.west, pair.east);

    pair.failOver();

    assertRefuses(pair.east);
    pair.write(pair.west, "b");
  }

  public static void aTopicIsLeasedBeforeItIsMirroredEvenWithoutTheWitness() {
    LinkPair pair = leased();
    var payments = new TopicPartition("payments", 0);
    pair.clusters.isolate(pair.clusters.site("north"));
    pair.east.createTopic("payments", 1, Map.of());
    pair.west.leader(payments);

    pair.clusters.heal();
    pair.clusters.isolate(pair.east);
    pair.failOver();
    assertThat(pair.east.produce(payments, "refused")).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(pair.west.produce(payments, "b")).isEqualTo(Errors.NONE);
  }

  public static void theLeaseFencesCommitsOfTransactionsAndOffsets() {
    LinkPair pair = leased();
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.commit("billing", ORDERS, 0);
    var commit = ClosedCutScenes.write(pair, "late", "late", ORDERS);
    pair.awaitEqual(ORDERS);
    pair.await(() -> west.committed("billing") == 0);
    pair.clusters.isolate(pair.east);
    pair.failOver();

    assertThat(((EndTxnResponseData) pair.east.send(commit)).errorCode())
        .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
    assertThat(east.tryCommit("billing", ORDERS, 1)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    long end = pair.east.leaderReplica(ORDERS).logEndOffset();
    assertRefuses(pair.east);
    assertThat(pair.east.leaderReplica(ORDERS).logEndOffset()).isEqualTo(end);
    pair.runSeconds(1);
    assertThat(pair.east.values(ORDERS)).containsExactly("a");

    assertThat(pair.heal().tails()).isEmpty();
    pair.awaitEqual(ORDERS);
    pair.await(() -> east.committed("billing") == 0);
    assertThat(pair.west.values(ORDERS)).containsExactly("a");
    assertThat(west.committed("billing")).isZero();
  }

  public static void aFailoverWithoutTheWitnessWaitsUntilTheLeaseIsDropped() {
    LinkPair pair = leased();
    pair.clusters.isolate(pair.west);

    pair.west.apply(LinkOperations.FAILOVER, LINK);
    pair.await(() -> String.valueOf(pair.status(pair.west).waitingFor()).contains("witness"));
    assertRefuses(pair.west);
    assertThat(pair.east.produce(ORDERS, "b")).isEqualTo(Errors.NONE);

    assertThat(pair.west.read(LinkOperations.DROP_LEASE, LINK).topics()).containsExactly("orders");
    pair.west.apply(LinkOperations.DROP_LEASE, LINK);
    awaitWrite(pair, pair.west);
  }

  public static void aLeaseNeedsASourceThatReachesTheWitnessAndHasNoOlderBroker() {
    var pair =
        new LinkPair(
            new LinkedClusters(
                2,
                Scenario.parse("faults=none nodes=1"),
                name ->
                    name.equals("east")
                        ? Map.of(
                            "link.remote.north.bootstrap.servers",
                            "west1:" + SimulatedCluster.BROKER_PORT)
                        : Map.of(),
                List.of("east", "west", "north")));
    assertThatThrownBy(
            () -> pair.west.apply(LinkOperations.CREATE, SPEC.withLease("north", LEASE_MS)))
        .hasMessageContaining("has no remote that leads to");

    LinkPair leased = leased();
    assertThat(new SiteAdmin(leased.clusters, leased.east).registerKafkaBroker())
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
  }

  public static void deletingTheLinkRemovesTheLeaseAtTheSource() {
    LinkPair pair = leased();

    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.runSeconds(2);

    assertThatThrownBy(
            () -> pair.west.apply(LinkOperations.CREATE, SPEC.withLease("east", LEASE_MS)))
        .hasMessageContaining("third cluster");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC.withLease("north", 1)))
        .hasMessageContaining("A lease lasts");
    pair.clusters.isolate(pair.east);
    pair.runSeconds(BEYOND_LEASE_SECONDS);
    assertThat(pair.east.produce(ORDERS, "b")).isEqualTo(Errors.NONE);
  }

  public static void clustersWithOneIdLinkAndShareALease() {
    var clusters = new LinkedClusters(2, 1, Map.of(), "east", "west", "north");
    String id = clusters.site("east").cluster.clusterId();
    clusters.sites().forEach(site -> site.cluster.nodes().getFirst().formatWith(id));
    LinkPair pair = leased(clusters);
    assertThat(pair.status(pair.west).remoteClusterId()).isEqualTo(id);
    pair.reverseTo(pair.west);
    pair.reverseTo(pair.east);
    pair.clusters.isolate(pair.east);
    pair.failOver();
    assertRefuses(pair.east);
    pair.write(pair.west, "b");
    pair.heal();
    pair.awaitEqual(ORDERS);
  }

  public static void aFormerPrimaryRegainsTheLeaseAfterASecondDisaster() {
    LinkPair pair = leased();
    pair.clusters.isolate(pair.east);
    pair.failOver();
    pair.west.leader(ORDERS).kill();
    pair.clusters.heal();
    LinkPair.applyWithConsent(pair.east, LinkOperations.FAILOVER, LINK, "two-writers");
    awaitWrite(pair, pair.east);
    pair.clusters.start();
    pair.awaitProblem(pair.east, "the order is unknown");
    assertRefuses(pair.west);
    LinkPair.applyWithConsent(pair.east, LinkOperations.FAILOVER, LINK, "loses-records");
    pair.await(pair.east, LinkState.PRIMARY);
  }

  private static LinkPair leased() {
    return leased(new LinkedClusters(2, 1, Map.of(), "east", "west", "north"));
  }

  private static LinkPair leased(LinkedClusters clusters) {
    var pair = new LinkPair(clusters);
    pair.east.createTopic("orders", 1, Map.of());
    pair.west.apply(LinkOperations.CREATE, SPEC.withLease("north", LEASE_MS));
    pair.west.leader(ORDERS);
    pair.await(() -> pair.status(pair.west).problems().isEmpty());
    awaitWrite(pair, pair.east);
    return pair;
  }

  private static void awaitWrite(LinkPair pair, Site site) {
    pair.await(() -> site.produce(ORDERS, "a") == Errors.NONE);
  }

  private static void assertRefuses(Site site) {
    assertThat(site.produce(ORDERS, "refused")).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
  }
}
