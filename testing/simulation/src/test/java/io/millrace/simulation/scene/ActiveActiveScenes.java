package io.millrace.simulation.scene;

import static io.millrace.admin.link.LinkOperations.FAILOVER;
import static io.millrace.admin.link.LinkOperations.REVERSE;
import static io.millrace.simulation.scene.ActiveRegions.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Every region writes, and mirrors the others.
public final class ActiveActiveScenes {
  private ActiveActiveScenes() {}

  public static void prefixedLinksMoveNoViewAndReportEarlierCopies() {
    var pair = new LinkPair(1);
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    pair.clusters.sites().forEach(site -> site.createTopic("orders", 1, Map.of()));
    pair.write(pair.east, "a");
    east.commit("early", LinkPair.ORDERS, 1);
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=east&remote=east&prefix=east."));
    pair.await(() -> west.committed("early") == 1);
    pair.east.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=west&remote=west&prefix=west."));
    pair.awaitProblem(pair.west, LinkStatus.CAN_SKIP);

    east.commit("search", LinkPair.ORDERS, 1);
    west.deleteGroup("early");
    pair.runSeconds(4);

    assertThat(List.of(west.committed("search"), west.committed("early"))).containsOnly(-1L);
    assertThat(pair.status(pair.west).problems()).isEmpty();
    assertThat(pair.status(pair.west).skipped()).anyMatch(it -> it.contains("kind is unknown"));
  }

  public static void twoPlainLinksMoveAWorkerWithItsTopicButNoView() {
    var it = new ActiveRegions(2, "eu", "us").plainLinks();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    for (Site site : List.of(eu, us)) {
      site.produce(orders(site), "a", "b", "c", "d");
      it.admin(site).commit("billing", orders(site), 2);
      it.admin(site).joinAndLeave("billing");
      it.admin(site).joinAndLeave("search");
    }
    it.runSeconds(1);
    List.of(eu, us).forEach(home -> it.admin(eu).commit("search", orders(home), 4));
    it.runSeconds(5);
    it.clusters.isolate(eu);
    us.leader(orders(us)).kill();
    it.runSeconds(1);
    it.clusters.start();
    it.runSeconds(2);

    assertThat(us.read(FAILOVER, new LinkName("eu")).warnings().toString())
        .doesNotContainIgnoringCase("delete the group");
    it.move(FAILOVER, eu, us);
    assertThat(it.committed(us, "billing", eu)).isEqualTo(2);
    assertThat(it.committed(us, "search", eu)).isZero();

    it.admin(us).commit("billing", orders(eu), 3);
    it.admin(us).commit("search", orders(eu), 1);
    it.converge(eu);
    SiteMember.join(eu, "billing", 0);
    it.move(REVERSE, eu, eu, "loses-offsets");
    assertThat(it.committed(eu, "billing", eu)).isEqualTo(3);
    assertThat(it.committed(eu, "search", eu)).isEqualTo(4);
  }

  public static void mutualStandbysCopyOffsetsBeforeAndAfterASwitch() {
    var it = new ActiveRegions(2, "eu", "us").plainLinks();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    for (Site site : List.of(eu, us)) {
      site.produce(orders(site), "a", "b", "c", "d");
      it.admin(site).commit("shop-" + site.name, orders(site), 2);
      it.admin(site).joinAndLeave("shop-" + site.name);
    }
    it.runSeconds(5);
    assertThat(it.committed(us, "shop-eu", eu)).isEqualTo(2);
    assertThat(it.committed(eu, "shop-us", us)).isEqualTo(2);
    assertThat(it.links(us).getFirst().problems()).isEmpty();

    it.move(REVERSE, eu, us);

    it.runSeconds(4);
    it.admin(us).commit("shop-eu", orders(eu), 4);
    it.await(() -> it.committed(eu, "shop-eu", eu) == 4);

    it.clusters.isolate(us);
    eu.apply(LinkOperations.DELETE, new LinkName("us"));
    assertThat(it.committed(eu, "shop-us", us)).isEqualTo(2);
  }

  public static void aViewThatStartsLateSkipsNothing() {
    var it = new ActiveRegions(2, "eu", "us").plainLinks();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    List.of(eu, us).forEach(site -> site.produce(orders(site), "a", "b", "c"));
    it.admin(eu).commit("search", orders(eu), 3);
    it.await(() -> it.committed(us, "search", eu) == 3);
    assertThat(it.startOffset(us, "search", eu)).as("a standby's consumer").isEqualTo(3);
    assertThat(it.startOffset(us, "search", eu, us)).as("a view").isZero();

    it.admin(eu).deleteRecords(orders(eu), 1);
    it.runSeconds(6);
    assertThat(it.startOffset(us, "search", eu, us)).as("0 is out of range").isOne();

    it.admin(eu).commit("search", orders(us), 3);
    it.runSeconds(6);
    assertThat(it.committed(us, "search", eu)).isEqualTo(-1);
    assertThat(it.links(us).getFirst().problems()).isEmpty();
    assertThat(it.links(us).getFirst().skipped()).singleElement().asString().contains("search");
    it.clusters.isolate(eu);
    it.move(FAILOVER, eu, us);
    assertThat(it.committed(us, "search", eu)).as("the log start").isOne();
  }

  public static void aLinkIsOneWayAgainWhenItsOppositeIsDeleted() {
    var it = new ActiveRegions(2, "eu", "us").plainLinks();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    List.of(eu, us).forEach(site -> site.produce(orders(site), "a", "b"));
    List.of(eu, us).forEach(home -> it.admin(eu).commit("search", orders(home), 2));
    it.runSeconds(3);
    eu.apply(LinkOperations.PAUSE, new LinkName("us"));
    it.runSeconds(3);
    assertThat(it.committed(us, "search", eu)).isEqualTo(-1);

    eu.apply(LinkOperations.DELETE, new LinkName("us"));
    it.await(() -> it.committed(us, "search", eu) == 2);
    assertThat(it.startOffset(us, "search", eu, us)).isEqualTo(2);
    it.move(REVERSE, eu, us);
    it.runSeconds(3);
    eu.apply(LinkOperations.DELETE, new LinkName("eu"));
  }

  public static void twoPlainLinksDropOffsetsOnlyWithConsent() {
    var it = new ActiveRegions(2, "eu", "us").plainLinks();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    for (Site site : List.of(eu, us)) {
      site.produce(orders(site), "a", "b");
      it.admin(site).commit("billing", orders(site), 1);
      List.of("billing", "search").forEach(it.admin(site)::joinAndLeave);
    }
    it.runSeconds(1);
    List.of(eu, us).forEach(home -> it.admin(eu).commit("search", orders(home), 2));
    it.runSeconds(5);

    LinkPair.applyWithConsent(us, REVERSE, new LinkName("eu"), "loses-offsets");
    it.await(() -> it.owns(us, eu));
    assertThat(it.committed(us, "billing", eu)).isOne();
    assertThat(it.committed(us, "search", eu)).isZero();
    LinkPair.applyWithConsent(eu, LinkOperations.DELETE, new LinkName("us"), "loses-offsets");
  }

  public static void linksOfOneDirectionKeepCopyingOffsetsWhileTheySwitchOneByOne() {
    var it = new ActiveRegions(2, "eu", "us");
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.createTopic("payments", 1, Map.of());
    eu.produce(orders(eu), "a", "b", "c", "d");
    us.apply(LinkOperations.CREATE, LinkSpec.of("eu", "eu", List.of("eu.*")));
    us.apply(LinkOperations.CREATE, LinkSpec.of("payments", "eu", List.of("payments")));
    it.runSeconds(4);

    for (Site primary : List.of(us, eu)) {
      Site mirror = primary == us ? eu : us;
      it.move(REVERSE, eu, primary);
      it.runSeconds(4);
      primary.apply(REVERSE, new LinkName("payments"));
      it.runSeconds(4);
      String group = "billing-" + primary.name;
      it.admin(primary).commit(group, orders(eu), 3);
      it.runSeconds(4);

      assertThat(it.committed(mirror, group, eu)).isEqualTo(3);
      assertThat(it.links(mirror)).allMatch(link -> link.problems().isEmpty());
    }
  }

  public static void aThirdRegionSavesTheRecordsThatTheNewOwnerLacks() {
    var it = new ActiveRegions(2, "eu", "us", "ap").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    Site ap = it.clusters.site("ap");
    it.write(eu, eu, "everywhere");
    it.runSeconds(2);
    it.clusters.cut(eu, us);
    it.write(eu, eu, "in ap");
    it.admin(eu).commit("billing", orders(eu), 2);
    it.await(() -> it.committed(ap, "billing", eu) == 2);
    it.admin(ap).commit("search", orders(eu), 2);
    it.clusters.isolate(eu);
    it.write(eu, eu, "in eu");

    long start = it.clusters.world.nanos();
    it.move(FAILOVER, eu, us);
    assertThat(it.clusters.world.nanos() - start).isLessThan(2 * LinkedClusters.SECOND);
    it.write(us, eu, "new");
    it.admin(us).commit("search", orders(eu), 2);
    it.await(() -> ap.values(orders(eu)).equals(List.of("everywhere", "new")));
    assertThat(it.committed(ap, "search", eu)).isOne();
    assertThat(ap.values(new TopicPartition("eu.orders.diverged", 0))).containsExactly("in ap");

    assertThat(ap.read(REVERSE, new LinkName("eu")).warnings())
        .noneMatch(line -> line.contains("search"));
    it.move(REVERSE, eu, ap);
    assertThat(it.converge(eu).records()).isEqualTo(2);
    it.move(REVERSE, eu, eu);
    assertThat(it.converge(eu).records()).isEqualTo(2);
    assertThat(it.committed(eu, "billing", eu)).isEqualTo(-1);
  }

  public static void onlyOneOfTwoConcurrentFailoversCompletes() {
    var it = new ActiveRegions(2, "eu", "us", "ap").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    Site ap = it.clusters.site("ap");
    it.clusters.isolate(eu);
    // Each plan gives up on its search for other primaries.
    it.clusters.roundTrip(us, ap, 600);
    List.of(us, ap).forEach(site -> site.apply(FAILOVER, new LinkName("eu")));
    for (int step = 0; step < 150; step++) {
      it.clusters.world.runFor(100 * LinkedClusters.MS);
      assertThat(it.owns(us, eu) && it.owns(ap, eu)).isFalse();
    }
    it.clusters.roundTrip(us, ap, 30);
    it.converge(eu);
    assertThat(it.owns(eu, eu)).isFalse();
  }

  public static void aViewIsRewoundToATransactionThatOnlyAnOverruledFailoverAborted() {
    var it = new ActiveRegions(2, "eu", "us", "ap").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    Site ap = it.clusters.site("ap");
    Runnable commit = it.admin(eu).beginTransaction("checkout", orders(eu), "late");
    it.write(eu, eu, "plain");
    it.runSeconds(2);
    it.clusters.isolate(us);
    commit.run();
    it.move(FAILOVER, eu, us, "two-writers");
    it.write(us, eu, "us");
    it.admin(us).commit("search", orders(eu), us.leaderReplica(orders(eu)).logEndOffset());
    it.runSeconds(2);
    it.move(FAILOVER, eu, ap, "two-writers");
    it.clusters.heal();
    it.runSeconds(5);

    it.move(FAILOVER, eu, ap, "loses-records");
    it.converge(eu);

    assertThat(us.values(orders(eu))).containsExactly("late", "plain");
    assertThat(it.committed(us, "search", eu)).isZero();
  }

  public static void separatedRegionsFailOverOnlyWithConsentAndKeepBothHistories() {
    var it = new ActiveRegions(2, "eu", "us", "ap").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    Site ap = it.clusters.site("ap");
    for (Site site : List.of(us, ap)) {
      it.clusters.isolate(site);
      LinkPair.applyWithConsent(site, FAILOVER, new LinkName("eu"), "two-writers");
      it.write(site, eu, site.name);
    }
    it.clusters.heal();
    it.runSeconds(15);
    assertThat(it.links(us).toString()).contains(LinkStatus.TWO_PRIMARIES);
    assertThat(us.values(orders(eu))).containsExactly("us");

    LinkPair.applyWithConsent(ap, FAILOVER, new LinkName("eu"), "loses-records");
    assertThat(it.converge(eu).records()).isOne();
    assertThat(eu.values(orders(eu))).containsExactly("ap");
  }
}
