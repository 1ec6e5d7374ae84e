package io.millrace.toolkit.cluster;

import io.millrace.runtime.real.proxy.DelayProxy;
import io.millrace.runtime.real.proxy.LoopbackRoutes;
import io.millrace.toolkit.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/// One single-node cluster per region, each with the others as its link remotes. Proxies in this
/// process delay the traffic between them; clients connect directly.
public final class LinkedClusters {
  private static final int TIMEOUT_SECONDS = 120;

  private final Console console;
  private final Map<String, ClusterState> clusters = new LinkedHashMap<>();
  private final Map<ClusterState, LoopbackRoutes> routes = new LinkedHashMap<>();

  /// By the calling and the called region.
  private final Map<List<String>, DelayProxy> proxies = new HashMap<>();

  /// Writes the configuration to a new or empty directory, and starts nothing.
  ///
  /// @param settings `key=value` for every node
  public LinkedClusters(
      Console console,
      Path directory,
      List<String> regions,
      BiFunction<String, String, Duration> roundTrip,
      List<String> settings) {
    this.console = console;
    ClusterPlan.requireEmpty(directory);
    List<Ports> ports = Ports.free(regions.size());
    Iterator<Integer> free = Ports.freeExcept(regions.size() * regions.size(), ports).iterator();
    for (String region : regions) {
      List<String> own = new ArrayList<>(settings);
      Map<Integer, Integer> proxyPorts = new HashMap<>();
      for (String remote : regions) {
        if (!remote.equals(region)) {
          int target = ports.get(regions.indexOf(remote)).client();
          int proxy = free.next();
          proxyPorts.put(target, proxy);
          proxies.put(
              List.of(region, remote),
              new DelayProxy(proxy, target, roundTrip.apply(region, remote).dividedBy(2)));
          own.add(
              "link.remote." + remote + ".bootstrap.servers=" + ClusterNode.HOST + ":" + target);
        }
      }
      ClusterState cluster =
          ClusterPlan.fresh(directory.resolve(region), List.of(ports.get(regions.indexOf(region))));
      ClusterPlan.requireEmpty(cluster.directory());
      ClusterPlan.write(
          cluster.propertiesFile(cluster.node(1)),
          ClusterPlan.properties(cluster, cluster.node(1), own));
      cluster.save();
      clusters.put(region, cluster);
      routes.put(cluster, new LoopbackRoutes(proxyPorts));
    }
  }

  /// Waits until all clusters are ready. Call [#stop] even if this fails.
  public void start() throws IOException {
    for (DelayProxy proxy : proxies.values()) {
      proxy.listen();
    }
    routes.forEach((cluster, own) ->
        new Startup(console, TIMEOUT_SECONDS, List.of(own.toJvmOption())).runNew(cluster));
  }

  public String bootstrap(String region) {
    return Objects.requireNonNull(clusters.get(region)).bootstrap();
  }

  /// Cuts or restores all traffic between a region and the others.
  public void setCut(String region, boolean cut) {
    proxies.forEach((ends, proxy) -> {
      if (ends.contains(region)) {
        proxy.setCut(cut);
      }
    });
  }

  /// @param wipe also deletes the clusters' files
  public void stop(boolean wipe) throws IOException, InterruptedException {
    Shutdown.run(console, nodes(), TIMEOUT_SECONDS);
    for (DelayProxy proxy : proxies.values()) {
      proxy.close();
    }
    if (wipe) {
      clusters.values().forEach(Shutdown::wipe);
    }
  }

  private List<ClusterNode> nodes() {
    return clusters.values().stream().map(it -> ClusterState.load(it.directory()).node(1)).toList();
  }
}
