package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.MirrorStatus;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// `west` mirrors `east`, and `north` mirrors one of the two.
public final class ThirdClusterScenes {
  private static final LinkName SECOND = new LinkName("second");

  private ThirdClusterScenes() {}

  public static void transactionsAreWholeOnlyWhileTheSourceIsThePrimary() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.east);
    pair.await(() -> pair.status(north).atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS));

    pair.reverseTo(pair.west);
    new SiteAdmin(pair.clusters, pair.west).beginTransaction("shop", ORDERS, "b").run();
    new SiteAdmin(pair.clusters, pair.west).commit("billing", ORDERS, 2);
    pair.runSeconds(15);

    assertThat(north.values(ORDERS)).containsExactly("a", "b");
    assertThat(new SiteAdmin(pair.clusters, north).committed("billing")).isEqualTo(2);
    assertThat(pair.status(north).atomicity()).startsWith(LinkStatus.PER_PARTITION);
    assertThat(pair.status(north).problems()).isEmpty();
    assertThatThrownBy(() -> north.apply(LinkOperations.PROMOTE, SECOND))
        .hasMessageContaining("not the primary of orders");

    pair.reverseTo(pair.east);
    pair.await(() -> pair.status(north).atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS));
  }

  public static void aSourceThatWasPromotedElsewhereIsReported() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.east);

    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.awaitProblem(north, "may be outdated");

    pair.write(pair.west, "b");
    north.apply(LinkOperations.DELETE, SECOND);
    mirrorAtNorth(pair, SECOND, pair.west);
    assertThat(north.values(ORDERS)).containsExactly("a", "b");
  }

  public static void aFormerPrimaryIsHealedAfterItsSuccessorHasSwitchedAgain() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.restartLeader(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();
    Site north = mirrorAtNorth(pair, SECOND, pair.west);
    north.apply(LinkOperations.REVERSE, SECOND);
    pair.await(north, LinkState.PRIMARY);

    pair.clusters.heal();
    pair.await(pair.west, LinkState.PRIMARY);
    assertThat(pair.east.produce(ORDERS, "late")).isEqualTo(Errors.POLICY_VIOLATION);
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();

    // A mirror can show a divergence only when it has a record of a later leader epoch.
    pair.write(north, "b");
    assertThat(pair.heal().records()).isEqualTo(1);
    assertThat(pair.east.values(new TopicPartition("orders.diverged", 0))).containsExactly("tail");
    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
  }

  public static void afterAFailoverInTwoMirrorsTheOperatorChoosesTheHistory() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.east);
    pair.clusters.isolate(north);
    north.apply(LinkOperations.FAILOVER, SECOND);
    pair.await(north, LinkState.FAILED_OVER);
    pair.write(north, "north");
    pair.reverseTo(pair.west);
    pair.write(pair.west, "west");
    pair.clusters.heal();
    pair.awaitProblem(north, "not the primary of orders");

    pair.east.apply(LinkOperations.REVERSE, LINK);
    pair.await(north, LinkState.PRIMARY);
    pair.write(north, "next");

    pair.await(() -> pair.west.values(ORDERS).equals(List.of("a", "north", "next")));
    assertThat(pair.east.values(new TopicPartition("orders.diverged", 0))).containsExactly("west");
    assertThat(pair.west.produce(ORDERS, "late")).isEqualTo(Errors.POLICY_VIOLATION);
  }

  public static void aFailoverDemotesTheSourcesOwnTopicsAndReportsItsMirrors() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.west);
    var payments = new TopicPartition("payments", 0);
    pair.west.createTopic("payments", 1, Map.of());
    north.leader(payments);

    north.apply(LinkOperations.FAILOVER, SECOND);
    pair.awaitProblem(north, "1 topic(s) may also be writable in a third cluster");

    assertThat(pair.west.produce(payments, "late")).isEqualTo(Errors.POLICY_VIOLATION);
    assertThat(north.read(LinkOperations.REPORT, SECOND).complete()).isFalse();
    new SiteAdmin(pair.clusters, north).deleteTopic("orders");
    pair.await(() -> north.read(LinkOperations.REPORT, SECOND).complete());
  }

  public static void anEmptyMirrorSkipsNoOffsetsThatItsSourceReuses() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.east);
    var admin = new SiteAdmin(pair.clusters, north);
    pair.clusters.isolate(pair.west);
    pair.write(pair.east, "deleted");
    pair.await(() -> north.values(ORDERS).contains("deleted"));
    admin.commit("local", ORDERS, 2);
    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 2);
    pair.await(() -> north.leaderReplica(ORDERS).logStartOffset() == 2);
    pair.failOver();
    pair.write(pair.west, "b");
    pair.write(pair.west, "c");

    DeletedSwitchScenes.healWithGap(pair);

    pair.await(() -> north.values(ORDERS).equals(List.of("a", "b", "c")));
    assertThat(admin.committed("local")).isZero();
  }

  public static void aLinkNameThatTheSourceUsesWithAnotherMirrorIsReported() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, LINK, pair.east);
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();
    pair.heal();

    pair.awaitProblem(north, "another link of this name");

    LinkPair.applyWithConsent(north, LinkOperations.FAILOVER, LINK, "two-writers");
    pair.await(north, LinkState.FAILED_OVER);
    assertThat(north.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("belongs to another link"));
  }

  public static void aThirdClusterCannotBypassALeaseUnnoticed() {
    LinkPair pair = threeClusters();
    pair.east.createTopic("orders", 1, Map.of());
    pair.write(pair.east, "a");
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=dr&remote=east&witness=north"));
    pair.awaitEqual(ORDERS);
    Site north = mirrorAtNorth(pair, SECOND, pair.east);

    assertThatThrownBy(() -> north.apply(LinkOperations.REVERSE, SECOND))
        .hasMessageContaining("lease of another link");
    LinkPair.applyWithConsent(north, LinkOperations.FAILOVER, SECOND, "two-writers");
    pair.awaitProblem(pair.west, "does not fence their primary");
  }

  public static void twoMirrorsThatFailOverBothReportItWithoutTheSource() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.east);
    pair.runSeconds(3);
    assertThat(pair.east.read(LinkOperations.MIRRORS, new LinkQuery(null)))
        .map(MirrorStatus::name)
        .containsExactly("dr", "second");
    pair.clusters.isolate(pair.east);
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).warnings())
        .anyMatch(it -> it.contains("has other mirrors"));
    pair.failOver();
    LinkPair.applyWithConsent(north, LinkOperations.FAILOVER, SECOND, "two-writers");
    pair.awaitProblem(north, "is also a primary");
    pair.awaitProblem(pair.west, "is also a primary");
  }

  public static void aChainAddsItsRposAndKeepsTheLaterFailover() {
    LinkPair pair = threeClusters().mirroring(Map.of());
    Site north = mirrorAtNorth(pair, SECOND, pair.west);
    pair.clusters.isolate(pair.east);
    pair.await(() -> pair.status(north).rpoMs() instanceof Long rpoMs && rpoMs > 3_000);

    pair.clusters.isolate(north);
    north.apply(LinkOperations.FAILOVER, SECOND);
    pair.failOver();
    pair.write(pair.west, "b");
    pair.clusters.heal();
    pair.awaitProblem(north, "the order is unknown");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");

    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.await(north, LinkState.PRIMARY);
  }

  private static LinkPair threeClusters() {
    return new LinkPair(new LinkedClusters(2, 1, Map.of(), "east", "west", "north"));
  }

  private static Site mirrorAtNorth(LinkPair pair, LinkName link, Site source) {
    Site north = pair.clusters.site("north");
    north.apply(LinkOperations.CREATE, LinkSpec.of(link.name(), source.name, List.of()));
    pair.await(() -> north.batches(ORDERS).equals(source.batches(ORDERS)));
    return north;
  }
}
