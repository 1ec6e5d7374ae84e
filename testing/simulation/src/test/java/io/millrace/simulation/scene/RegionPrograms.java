package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.ActiveRegions.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Random programs for regions that all write, with a view and a worker in each.
/// `-Dsimulation.region.seeds=N` runs more than one of each topology.
public final class RegionPrograms {
  private static final int STEPS = 16;

  private final ActiveRegions regions;
  private final List<Site> sites;
  private final Random random;
  private final List<String> steps = new ArrayList<>();
  private final Map<Site, Set<String>> acknowledged = new LinkedHashMap<>();
  private final Map<Site, Set<String>> viewed = new LinkedHashMap<>();
  private final Set<String> billed = new TreeSet<>();
  private int sent;

  private RegionPrograms(ActiveRegions regions, int seed) {
    this.regions = regions;
    sites = regions.clusters.sites();
    random = new Random(seed);
    for (Site site : sites) {
      acknowledged.put(site, new TreeSet<>());
      viewed.put(site, new TreeSet<>());
    }
  }

  public static void aMeshOfThreeRegionsProcessesEveryOrder() {
    forEachSeed(seed -> new ActiveRegions(seed, "eu", "us", "ap").mesh());
  }

  public static void aMeshOfTwoRegionsProcessesEveryOrder() {
    forEachSeed(seed -> new ActiveRegions(seed, "eu", "us").mesh());
  }

  /// Plain links protect only a view that has already run in each region.
  public static void twoPlainLinksProcessEveryOrder() {
    forEachSeed(seed -> {
      var regions =
          new ActiveRegions(seed, "eu", "us")
              .link(home -> LinkSpec.of(home, home, List.of(home + ".*")));
      for (Site site : regions.clusters.sites()) {
        regions.admin(site).commit("search", orders(site), 0);
        regions.admin(site).joinAndLeave("search");
      }
      return regions;
    });
  }

  private static void forEachSeed(IntFunction<ActiveRegions> topology) {
    for (int seed = 1; seed <= Integer.getInteger("simulation.region.seeds", 1); seed++) {
      var program = new RegionPrograms(topology.apply(seed), seed);
      try {
        program.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + program.steps, e);
      }
    }
  }

  private void run() {
    sites.forEach(home -> write(home, home));
    regions.runSeconds(1);
    sites.forEach(home -> view(sites.getFirst(), home));
    regions.runSeconds(3);
    for (int step = 0; step < STEPS; step++) {
      for (int action = 0; action < 2 * sites.size(); action++) {
        write(anySite(), anySite());
        view(anySite(), anySite());
        bill(anySite(), anySite());
      }
      disturb(anySite(), anySite());
      regions.clusters.world.runFor(random.nextInt(2_500) * LinkedClusters.MS);
    }
    regions.clusters.heal();
    regions.runSeconds(20);
    sites.forEach(this::chooseHistory);
    sites.forEach(this::check);
  }

  private Site anySite() {
    return sites.get(random.nextInt(sites.size()));
  }

  private void disturb(Site site, Site other) {
    switch (random.nextInt(8)) {
      case 0 -> {
        steps.add("restart " + site);
        site.leader(orders(site)).kill();
        regions.runSeconds(1);
        regions.clusters.start();
      }
      case 1 -> {
        steps.add("isolate " + site);
        regions.clusters.heal();
        regions.clusters.isolate(site);
      }
      case 2 -> {
        if (site != other) {
          steps.add("cut " + site + " " + other);
          regions.clusters.cut(site, other);
        }
      }
      case 3 -> {
        steps.add("heal");
        regions.clusters.heal();
      }
      case 4, 5 -> command(LinkOperations.REVERSE, site, other);
      default -> command(LinkOperations.FAILOVER, site, other);
    }
  }

  private void command(Operation<LinkName, ?> change, Site site, Site home) {
    try {
      site.apply(change, new LinkName(home.name));
      steps.add(change.name() + " " + home + " at " + site);
    } catch (ApiException e) {
      steps.add(e.getClass().getSimpleName());
    }
  }

  /// The operator's remedy for failovers that were made without knowledge of each other.
  private void chooseHistory(Site home) {
    List<Site> owners = sites.stream().filter(site -> regions.owns(site, home)).toList();
    if (owners.size() > 1) {
      steps.add("choose among " + owners);
      assertThat(owners.stream().map(regions::links).toList().toString())
          .contains(LinkStatus.TWO_PRIMARIES);
      regions.move(LinkOperations.FAILOVER, home, owners.getFirst(), "loses-records");
    }
  }

  private void write(Site site, Site home) {
    String value = home.name + "-" + sent++;
    if (site.produce(orders(home), value) == Errors.NONE) {
      acknowledged.get(home).add(value);
    }
  }

  private void view(Site site, Site home) {
    consume(site, "search", home, viewed.get(site));
  }

  private void bill(Site site, Site home) {
    if (regions.owns(site, home)) {
      consume(site, "billing", home, billed);
    }
  }

  /// A consumer that starts at its committed offset, reads to the end, and commits.
  private void consume(Site site, String group, Site home, Set<String> processed) {
    long from = regions.committed(site, group, home);
    var records = site.records(orders(home)).stream().filter(it -> it.offset() >= from).toList();
    records.forEach(it -> processed.add(Utils.utf8(it.value())));
    if (!records.isEmpty()) {
      regions.admin(site).tryCommit(group, orders(home), records.getLast().offset() + 1);
    }
  }

  private void check(Site home) {
    LinkReport report = regions.converge(home);
    regions.runSeconds(2);
    List<String> kept = home.values(orders(home));
    var side = new TopicPartition(LinkReport.sideTopicOf(orders(home).topic()), 0);
    Set<String> saved = new TreeSet<>();
    for (Site site : sites) {
      view(site, home);
      bill(site, home);
      assertThat(viewed.get(site)).as("the view in " + site).containsAll(kept);
      if (site.cluster.image().topics().getTopic(side.topic()) != null) {
        saved.addAll(site.values(side));
      }
    }
    assertThat(billed).as("billed").containsAll(kept);
    assertThat(Stream.concat(kept.stream(), saved.stream()))
        .as("kept or saved")
        .containsAll(acknowledged.get(home));
    assertThat(report.records()).as("reported").isEqualTo(saved.size());
  }
}
