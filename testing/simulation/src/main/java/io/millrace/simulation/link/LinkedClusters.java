package io.millrace.simulation.link;

import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.virtual.Link;
import io.millrace.virtual.VirtualWorld;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Two or three clusters in one virtual world. Every broker has every cluster configured as a
/// remote, under that cluster's name.
public final class LinkedClusters {

  public static final long MS = 1_000_000L;
  public static final long SECOND = 1_000 * MS;

  private static final long TIMEOUT_NANOS = 50 * SECOND;
  private static final long STEP_NANOS = 5 * MS;

  public final VirtualWorld world;
  public final Timeline timeline;
  private final Map<String, Site> sites = new LinkedHashMap<>();

  /// @param nodes per cluster: 1, 3 or 5
  /// @param properties added to every node's configuration
  /// @param names of the clusters; the hosts of `east` are `east1`, `east2` and so on
  public LinkedClusters(long seed, int nodes, Map<String, String> properties, String... names) {
    this(seed, Scenario.parse("faults=none nodes=" + nodes), _ -> properties, List.of(names));
  }

  /// @param properties added to the configuration of the named cluster's nodes
  public LinkedClusters(
      long seed,
      Scenario scenario,
      Function<String, Map<String, String>> properties,
      List<String> names) {
    world = VirtualWorld.builder(seed).loops(2).build();
    timeline = new Timeline(world::nanos);
    for (String name : names) {
      Map<String, String> all = remotes(names, scenario.nodes());
      // Scenes decide which broker leads.
      all.put("auto.leader.rebalance.enable", "false");
      all.putAll(properties.apply(name));
      var cluster = new SimulatedCluster(world, scenario, timeline, _ -> false, all, name);
      sites.put(name, new Site(name, cluster, this));
    }
    for (Site one : sites()) {
      sites().stream().filter(other -> other != one).forEach(other -> roundTrip(one, other, 30));
    }
  }

  /// Clusters that were configured with [#remotes], by name.
  public LinkedClusters(
      VirtualWorld world, Timeline timeline, Map<String, SimulatedCluster> clusters) {
    this.world = world;
    this.timeline = timeline;
    clusters.forEach((name, cluster) -> sites.put(name, new Site(name, cluster, this)));
  }

  public static Map<String, String> remotes(List<String> names, int nodes) {
    Map<String, String> properties = new TreeMap<>();
    for (String name : names) {
      properties.put(
          "link.remote." + name + ".bootstrap.servers",
          IntStream.rangeClosed(1, nodes)
              .mapToObj(id -> name + id + ":" + SimulatedCluster.BROKER_PORT)
              .collect(Collectors.joining(",")));
    }
    return properties;
  }

  /// Starts all nodes that are down, and waits until they serve.
  public LinkedClusters start() {
    sites().forEach(site -> site.cluster.startAll());
    await("all nodes serve", () -> sites().stream().allMatch(site -> site.cluster.allReady()));
    return this;
  }

  public Site site(String name) {
    return Objects.requireNonNull(sites.get(name), name);
  }

  public List<Site> sites() {
    return List.copyOf(sites.values());
  }

  public void roundTrip(Site one, Site other, int ms) {
    Consumer<Link> delay = link -> link.distance(ms * MS / 2).minWindow(1 << 20);
    forEachLink(one, other, delay);
    forEachLink(other, one, delay);
  }

  /// Stops the traffic in one direction.
  public void cut(Site from, Site to) {
    timeline.tell("network", "cut from " + from + " to " + to);
    forEachLink(from, to, Link::cut);
  }

  /// Separates a cluster from the others. Clients still reach it.
  public void isolate(Site site) {
    for (Site other : sites()) {
      if (other != site) {
        cut(site, other);
        cut(other, site);
      }
    }
  }

  public void heal() {
    timeline.tell("network", "healed");
    world.network().heal();
  }

  /// Applies a change to the network from each node of one cluster to each node of another.
  public void forEachLink(Site from, Site to, Consumer<Link> change) {
    for (SimulatedNode sender : from.cluster.nodes()) {
      for (SimulatedNode receiver : to.cluster.nodes()) {
        change.accept(world.network().link(sender.name(), receiver.name()));
      }
    }
  }

  /// Runs the simulation until the condition holds. The condition may itself send requests.
  public void await(String description, BooleanSupplier condition) {
    long deadline = world.nanos() + TIMEOUT_NANOS;
    while (true) {
      long before = world.nanos();
      if (condition.getAsBoolean()) {
        return;
      }
      if (world.nanos() >= deadline) {
        throw Progress.missed("timed out waiting for: " + description);
      }
      boolean sentRequests = world.nanos() > before;
      world.runFor(sentRequests ? 20 * STEP_NANOS : STEP_NANOS);
    }
  }

  /// Gives each process, by its name, an object store without faults.
  public void objectStores(Function<String, Bucket> buckets) {
    var faults = new StoreWeather(world, new Random(1), timeline, false);
    world.objectStores(
        node -> new VirtualObjectStore(world, node, buckets.apply(node.name()), faults));
  }
}
