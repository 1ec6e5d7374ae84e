package io.millrace.toolkit.cluster;

import io.millrace.runtime.real.proxy.DelayProxy;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.process.Launcher;
import io.millrace.toolkit.process.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The background process that carries all traffic between regions. It polls `cluster.json`, and
/// confirms the cuts that it has applied in `proxy.status`.
public final class RegionProxy {
  private static final long POLL_MS = 50;
  private static final long TIMEOUT_MS = 60_000;

  private final Map<Regions.Route, DelayProxy> proxies = new HashMap<>();

  /// Starts the process if needed, and waits until it has applied the stored state.
  public static void ensureRunning(ClusterState cluster) throws InterruptedException {
    if (!cluster.regions().exist()) {
      return;
    }
    ClusterState current =
        ClusterState.update(
            cluster.directory(),
            state ->
                state.regions().proxy().isAlive()
                    ? state
                    : state.withRegions(state.regions().withProxy(launch(state))));
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    while (!isApplied(current)) {
      if (!current.regions().proxy().isAlive() || System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            "the proxy between the regions does not respond",
            "its output: " + cluster.proxyOutputFile());
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
      current = ClusterState.load(cluster.directory());
    }
  }

  public static void stop(ClusterState cluster) {
    cluster.regions().proxy().signal("KILL");
  }

  private static OsProcess launch(ClusterState cluster) {
    List<String> arguments = List.of("cluster", "proxy", "--dir", cluster.directory().toString());
    return new Launcher("the proxy", Launcher.millrace(arguments), cluster.proxyOutputFile())
        .in(cluster.directory())
        .detached()
        .start()
        .process();
  }

  private static String status(Regions regions) {
    return regions.proxy() + " " + regions.cuts();
  }

  private static boolean isApplied(ClusterState cluster) {
    try {
      return Files.readString(cluster.proxyStatusFile()).equals(status(cluster.regions()));
    } catch (IOException _) {
      return false;
    }
  }

  /// Forwards traffic until the cluster is deleted.
  public void serve(Path directory) throws IOException, InterruptedException {
    do {
      ClusterState cluster = ClusterState.load(directory);
      for (Regions.Route route : cluster.regions().routes()) {
        apply(cluster, route);
      }
      if (!isApplied(cluster)) {
        Files.writeString(cluster.proxyStatusFile(), status(cluster.regions()));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    } while (ClusterState.exists(directory));
  }

  private void apply(ClusterState cluster, Regions.Route route) {
    Duration delay = Duration.ofMillis(cluster.regions().delayMs());
    DelayProxy proxy =
        proxies.computeIfAbsent(
            route, _ -> new DelayProxy(route.proxyPort(), route.targetPort(), delay));
    boolean cut = cluster.regions().isCut(route);
    proxy.setCut(cut);
    try {
      // Nodes detect a dead peer by a refused connection, but a cut link carries no refusal.
      if (cut || cluster.node(route.node()).process().isAlive()) {
        proxy.listen();
      } else {
        proxy.refuse();
      }
    } catch (IOException e) {
      throw CommandFailure.failed(
          "cannot listen on port " + route.proxyPort() + ": " + e.getMessage(),
          "free the port, then run millrace cluster start again");
    }
  }
}
