package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.applyWithConsent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.health.LinkHealth;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/// Decisions and losses that a link must remember.
public final class LedgerScenes {
  private LedgerScenes() {}

  public static void aFailoverAfterADrillAndTwoDisastersKeepsItsRecords() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);
    pair.reverseTo(pair.east);
    pair.clusters.isolate(pair.east);
    pair.failOver();
    pair.write(pair.west, "west");
    pair.east.apply(LinkOperations.FAILOVER, LINK);
    pair.write(pair.east, "east");
    pair.restartLeader(pair.east);
    pair.clusters.heal();

    for (Site site : pair.clusters.sites()) {
      pair.awaitProblem(site, "the order is unknown");
      assertThat(site.values(ORDERS)).containsExactly("a", site.name);
      assertThat(LinkHealth.problems(pair.status(site)))
          .anyMatch(it -> it.kind() == ProblemKind.LINK_BROKEN);
      assertThat(site.read(LinkOperations.REPORT, LINK).pending()).doesNotHaveDuplicates();
    }
    applyWithConsent(pair.east, LinkOperations.FAILOVER, LINK, "loses-records");
    assertThat(pair.heal().records()).isOne();
    pair.awaitEqual(ORDERS);
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "east");
    assertThat(pair.status(pair.east).history())
        .filteredOn(it -> it.cause() == Cause.FAILOVER)
        .hasSize(2);
  }

  public static void theReportDistinguishesClustersWithOneId() {
    var clusters = new LinkedClusters(2, 1, Map.of(), "east", "west");
    String id = clusters.site("east").cluster.clusterId();
    clusters.site("west").cluster.nodes().getFirst().formatWith(id);
    var pair = new LinkPair(clusters).mirroring(Map.of());
    clusters.isolate(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();

    assertThat(pair.heal().tails().getFirst().clusterId())
        .isNotEqualTo(id)
        .isEqualTo(pair.status(pair.west).history().getLast().remote().qualifiedId());
  }

  public static void aSourceThatReturnsEmptyStopsTheLink() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.restartEmpty(pair.east);
    pair.east.createTopic("payments", 1, Map.of());
    pair.awaitProblem(pair.west, "has lost its data");
    assertThat(pair.status(pair.west).topics()).hasSize(1);
    assertUnknownLoss(pair);
    // The link reconnects all the time, which must not hide the replacement.
    for (int attempt = 0; attempt < 20; attempt++) {
      assertThatThrownBy(() -> pair.west.apply(LinkOperations.RESUME, LINK))
          .hasMessageContaining("Use failover");
    }

    pair.failOver();
    pair.awaitProblem(pair.west, "has lost its data");
    assertThat(pair.status(pair.east)).isNull();
    applyWithConsent(pair.west, LinkOperations.RESUME, LINK, "unknown");
    pair.awaitEqual(ORDERS);
    assertThat(pair.east.values(ORDERS)).containsExactly("a");
    assertUnknownLoss(pair);
  }

  public static void aGapIsReportedEverywhereUntilItIsAcknowledged() {
    var pair = new LinkPair(1);
    var east = new SiteAdmin(pair.clusters, pair.east);
    var empty = new TopicPartition("orders", 1);
    pair.east.createTopic("orders", 2, Map.of());
    pair.write(pair.east, "deleted before the link");
    east.deleteRecords(ORDERS, 1);
    pair.west.apply(LinkOperations.CREATE, LinkPair.SPEC);
    pair.runSeconds(4);
    pair.clusters.isolate(pair.east);
    pair.east.produce(empty, "a", "b", "c");
    east.deleteRecords(empty, 2);
    pair.restartLeader(pair.west);
    pair.clusters.heal();
    pair.await(() -> Objects.equals(pair.status(pair.west).lag(), 0L));

    assertThat(pair.status(pair.west).gaps()).map(LinkGap::offsets).containsExactly(2L);
    assertThat(LinkHealth.problems(pair.status(pair.west)))
        .anyMatch(it -> it.kind() == ProblemKind.LINK_GAP && it.remedy().endsWith(" --execute"));
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).review().risks())
        .flatMap(Risk::ranges)
        .containsExactly(new Risk.Range(empty, 0, 2));

    pair.west.apply(LinkOperations.RESUME, new LinkName(LINK.name(), List.of("loses-records")));
    assertThat(pair.heal().gaps()).singleElement().matches(LinkGap::acknowledged);
    pair.await(() -> LinkHealth.problems(pair.status(pair.west)).isEmpty());
  }

  public static void aGapAfterADrillExcludesTheMirroredRecords() {
    LinkPair pair = afterDrill();
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.restartLeader(pair.west);
    List.of("b", "c", "d").forEach(value -> pair.write(pair.east, value));
    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 3);
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.await(() -> Objects.equals(pair.status(pair.west).lag(), 0L));

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).tails()).isEmpty();
    assertThat(pair.status(pair.west).gaps())
        .singleElement()
        .matches(gap -> gap.fromOffset() == 1 && gap.toOffset() == 3);
  }

  public static void anUncomparedTailAfterADrillIsSavedDespiteAGap() {
    LinkPair pair = afterDrill();
    pair.reverseTo(pair.west);
    pair.runSeconds(3);
    pair.clusters.isolate(pair.west);
    pair.write(pair.west, "tail");
    pair.east.apply(LinkOperations.FAILOVER, LINK);
    pair.await(pair.east, LinkState.FAILED_OVER);
    List.of("b", "c", "d").forEach(value -> pair.write(pair.east, value));
    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 3);
    pair.clusters.heal();
    pair.await(() -> !pair.status(pair.west).gaps().isEmpty());

    assertThat(pair.west.values(new TopicPartition("orders.diverged", 0))).contains("tail");
  }

  private static LinkPair afterDrill() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);
    pair.reverseTo(pair.east);
    pair.runSeconds(3);
    return pair;
  }

  public static void aPauseOrACutHidesNeitherLagNorErrors() {
    var pair = new LinkPair(1).mirroring(Map.of());
    createConflictingTopic(pair);
    pair.awaitProblem(pair.west, "1 skipped topic");
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).assessment())
        .matches(it -> it.sourceReachable() && it.lag() == 0);

    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    assertThat(pair.status(pair.west).lag()).isNull();
    assertThat(pair.status(pair.west).problems()).anyMatch(it -> it.contains("1 skipped topic"));

    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.await(() -> pair.status(pair.west).lag() != null);
    pair.clusters.isolate(pair.east);
    pair.runSeconds(4);
    assertThat(pair.status(pair.west).lag()).isNull();
    pair.restartLeader(pair.west);
    LinkPlan plan = pair.west.read(LinkOperations.FAILOVER, LINK);
    assertThat(plan.assessment()).matches(it -> !it.sourceReachable() && it.lag() == null);
    assertThat(plan.warnings()).anyMatch(it -> it.contains("payments is missing"));
  }

  public static void aRunningSwitchWaitsAtANewRisk() {
    var pair = new LinkPair(1).mirroring(Map.of());
    new SiteAdmin(pair.clusters, pair.east).beginTransaction("slow", ORDERS, "never");
    pair.west.apply(LinkOperations.REVERSE, LINK);
    createConflictingTopic(pair);
    pair.await(() ->
        String.valueOf(pair.status(pair.west).waitingFor()).contains("--accept skips-records"));

    pair.west.apply(LinkOperations.REVERSE, new LinkName(LINK.name(), List.of("skips-records")));
    pair.await(pair.west, LinkState.PRIMARY);
  }

  private static void createConflictingTopic(LinkPair pair) {
    pair.west.createTopic("payments", 1, Map.of());
    pair.east.createTopic("payments", 1, Map.of());
  }

  private static void assertUnknownLoss(LinkPair pair) {
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("loss is unknown"));
  }
}
