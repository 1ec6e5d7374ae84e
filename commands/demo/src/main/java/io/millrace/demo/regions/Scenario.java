package io.millrace.demo.regions;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cluster.LinkedClusters;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/// Cuts off one region, fails it over, heals it and switches back, while all regions take orders.
public final class Scenario implements AutoCloseable {
  private static final Region FAILING = Region.EU;
  private static final LinkName LINK = new LinkName(FAILING.id());
  private static final int ORDERS_PER_STEP = 25;

  /// @param reportMatches the side topics have as many records as the report says
  public record Result(
      Account account,
      boolean mirrorsEqual,
      boolean reportMatches,
      long failoverMs,
      long reverseMs) {
    public boolean isExact() {
      return account.isExact() && mirrorsEqual && reportMatches && account.splitTransactions() == 0;
    }
  }

  private final Console console;
  private final LinkedClusters clusters;
  private final Map<Region, Site> sites = new EnumMap<>(Region.class);
  private final Map<Checkout, Region> checkouts = new LinkedHashMap<>();

  Scenario(Console console, LinkedClusters clusters) {
    this.console = console;
    this.clusters = clusters;
  }

  Result run() throws InterruptedException {
    Checkout isolated = startRegions();
    Site home = site(FAILING);
    Site standby = site(FAILING.standby());
    standby.links.await(
        LINK.name(), Site.TIMEOUT, it -> it.atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS));

    console.note("2. eu is cut off. Its local clients continue to write.");
    clusters.setCut(FAILING.id(), true);
    isolated.awaitCommits(ORDERS_PER_STEP);

    console.note("3. In us: millrace link failover eu --execute");
    long failoverMs = switchTo(standby, LinkOperations.FAILOVER);
    Checkout moved = startCheckout(FAILING, standby);
    isolated.finish();

    console.note("4. eu returns, saves the records that us lacks, and becomes the mirror.");
    clusters.setCut(FAILING.id(), false);
    awaitMirroring(home, FAILING);
    standby.links.await(
        LINK.name(), Site.TIMEOUT, _ -> standby.links.report(LINK.name()).complete());
    moved.finish();

    console.note("5. In eu: millrace link reverse eu --execute");
    long reverseMs = switchTo(home, LinkOperations.REVERSE);
    startCheckout(FAILING, home);
    home.links.await(LINK.name(), Site.TIMEOUT, _ -> home.links.report(LINK.name()).complete());

    console.note("6. All topics, mirrors and side topics are read back.");
    Set<Account.Entry> acknowledged = finishCheckouts();
    List<Account.Entry> kept = new ArrayList<>();
    boolean mirrorsEqual = readTopics(kept);
    LinkReport report = home.links.report(LINK.name());
    List<Account.Entry> saved = readSideTopics(report);
    boolean reportMatches =
        saved.size() == report.tails().stream().mapToLong(LinkReport.SavedTail::records).sum();
    return new Result(
        Account.of(acknowledged, kept, new HashSet<>(saved)),
        mirrorsEqual,
        reportMatches,
        failoverMs,
        reverseMs);
  }

  /// @return the checkout of the region that will fail
  private Checkout startRegions() throws InterruptedException {
    console.note("1. Each region writes orders and payments in transactions.");
    Map<Region, Checkout> started = new EnumMap<>(Region.class);
    for (Region region : Region.values()) {
      Site standby = site(region.standby());
      site(region).createTopics(region.topics());
      standby.links.apply(
          LinkOperations.CREATE, LinkSpec.of(region.id(), region.id(), region.topics()));
      started.put(region, startCheckout(region, site(region)));
      console.note(
          "   %s mirrors %s: round trip %d ms, rpo_ms %d"
              .formatted(
                  region.standby().id(),
                  region.id(),
                  Region.roundTrip(region.id(), region.standby().id()).toMillis(),
                  awaitMirroring(standby, region).rpoMs()));
    }
    return Objects.requireNonNull(started.get(FAILING));
  }

  private static LinkStatus awaitMirroring(Site mirror, Region owner) {
    return mirror.links.await(
        owner.id(),
        Site.TIMEOUT,
        it ->
            it.state() == LinkState.MIRRORING
                && it.topics().size() == owner.topics().size()
                && it.rpoMs() != null);
  }

  /// @return the milliseconds until the topics accept writes
  private long switchTo(Site site, Operation<LinkName, LinkPlan> change) {
    long startNs = System.nanoTime();
    site.links.apply(change, LINK);
    site.links.await(LINK.name(), Site.TIMEOUT, LinkStatus::writable);
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    console.note("   The topics accept writes after " + elapsedMs + " ms.");
    return elapsedMs;
  }

  private Checkout startCheckout(Region owner, Site site) throws InterruptedException {
    var checkout = new Checkout("checkout-" + checkouts.size(), site.bootstrap, owner.topics());
    checkouts.put(checkout, owner);
    checkout.awaitCommits(ORDERS_PER_STEP);
    return checkout;
  }

  private Set<Account.Entry> finishCheckouts() {
    Set<Account.Entry> acknowledged = new HashSet<>();
    checkouts.forEach((checkout, owner) -> {
      for (String order : checkout.finish()) {
        owner.topics().forEach(topic -> acknowledged.add(new Account.Entry(topic, order)));
      }
    });
    return acknowledged;
  }

  /// @return whether each mirror has the same records at the same offsets
  private boolean readTopics(List<Account.Entry> kept) {
    boolean equal = true;
    for (Region region : Region.values()) {
      for (String topic : region.topics()) {
        Map<TopicPartition, Long> ends = site(region).endOffsets(topic);
        Set<Site.Stored> records = site(region).read(ends);
        records.forEach(it -> kept.add(new Account.Entry(topic, it.order())));
        equal &= records.equals(site(region.standby()).read(ends));
      }
    }
    return equal;
  }

  private List<Account.Entry> readSideTopics(LinkReport report) {
    List<Account.Entry> saved = new ArrayList<>();
    for (Site site : sites.values()) {
      String clusterId = site.clusterId();
      Set<String> read = new HashSet<>();
      for (LinkReport.SavedTail tail : report.tails()) {
        if (tail.clusterId().equals(clusterId)
            && tail.records() > 0
            && read.add(tail.sideTopic())) {
          site.read(site.endOffsets(tail.sideTopic()))
              .forEach(it -> saved.add(new Account.Entry(tail.topic(), it.order())));
        }
      }
    }
    return saved;
  }

  private Site site(Region region) {
    return sites.computeIfAbsent(region, _ -> new Site(clusters.bootstrap(region.id())));
  }

  @Override
  public void close() {
    checkouts.keySet().forEach(Checkout::close);
    sites.values().forEach(Site::close);
  }
}
