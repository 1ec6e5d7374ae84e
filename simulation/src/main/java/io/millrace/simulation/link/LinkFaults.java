package io.millrace.simulation.link;

import static io.millrace.simulation.link.LinkedClusters.MS;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Words;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// Crashes and network faults in linked clusters. At most one node per cluster is down at a time.
public final class LinkFaults {

  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL,
          FaultKind.POWER,
          FaultKind.RESTART,
          FaultKind.PAUSE,
          FaultKind.CUT_ONE_WAY,
          FaultKind.LOSS,
          FaultKind.RESET);

  public final Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);
  private final LinkedClusters clusters;
  private final Scenario scenario;
  private final RandomGenerator random;
  private final List<FaultKind> kinds;
  private final Set<String> recovering = new TreeSet<>();
  private int scheduled;
  private int active;

  public LinkFaults(LinkedClusters clusters, Scenario scenario, RandomGenerator random) {
    this.clusters = clusters;
    this.scenario = scenario;
    this.random = random;
    this.kinds = KINDS.stream().filter(scenario.possibleFaults()::contains).toList();
  }

  public int scheduled() {
    return scheduled;
  }

  public boolean areOver() {
    return active == 0;
  }

  /// With a probability of two thirds, schedules one fault within this time, in any cluster.
  public void maybeWithin(int ms) {
    if (kinds.isEmpty() || random.nextInt(3) == 0) {
      return;
    }
    FaultKind kind = any(kinds);
    Site site = any(clusters.sites());
    Site other = any(clusters.sites().stream().filter(each -> each != site).toList());
    SimulatedNode node = any(site.cluster.nodes());
    long duration = random.nextLong(100, 3_000) * MS;
    long delay = random.nextLong(ms * MS);
    if (!scenario.without().contains(scheduled++)) {
      after(delay, () -> inject(kind, site, node, other, duration));
    }
  }

  private void inject(FaultKind kind, Site site, SimulatedNode node, Site other, long duration) {
    if (!site.cluster.isWhole() || !recovering.add(site.name)) {
      return;
    }
    clusters.timeline.tell(node.name(), Words.of(kind) + " for " + duration / MS + " ms");
    injected.merge(kind, 1, Integer::sum);
    switch (kind) {
      case KILL -> node.kill();
      case POWER -> node.powerOff();
      case RESTART -> node.stop();
      case PAUSE -> node.machine().pause(duration);
      case RESET ->
          other
              .cluster
              .nodes()
              .forEach(peer -> clusters.world.network().reset(node.name(), peer.name()));
      case LOSS -> {
        clusters.forEachLink(site, other, link -> link.loss(0.1));
        after(duration, () -> clusters.forEachLink(site, other, link -> link.loss(0)));
      }
      case CUT_ONE_WAY -> {
        var link = clusters.world.network().link(node.name(), other.cluster.host(node.id()));
        link.cut();
        after(duration, link::heal);
      }
      default -> throw new IllegalArgumentException(kind.name());
    }
    after(duration, () -> recover(site, node));
  }

  private void recover(Site site, SimulatedNode node) {
    node.start();
    if (node.isReady()) {
      recovering.remove(site.name);
    } else {
      after(100 * MS, () -> recover(site, node));
    }
  }

  /// Separates a cluster from the others over some time, so that its logs are mirrored unevenly.
  public void isolateGradually(Site site, Site mirror) {
    clusters.forEachLink(
        site,
        mirror,
        link -> {
          link.loss(0.3);
          after(random.nextLong(100, 600) * MS, () -> link.loss(0).cut());
        });
    clusters.world.runFor(600 * MS);
    if (random.nextInt(4) > 0) {
      clusters.isolate(site);
    }
  }

  private void after(long nanos, Runnable action) {
    active++;
    clusters.world.at(
        clusters.world.nanos() + nanos,
        () -> {
          active--;
          action.run();
        });
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
