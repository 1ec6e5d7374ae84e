package io.millrace.toolkit.cluster;

import static io.millrace.toolkit.cluster.ClusterNode.integer;
import static io.millrace.toolkit.cluster.ClusterNode.required;

import io.millrace.runtime.real.proxy.LoopbackRoutes;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.process.OsProcess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The regions of a local cluster and the links between them. Nodes are assigned to the regions in
/// turn.
///
/// @param names empty for a cluster without regions
/// @param delayMs in each direction
/// @param cuts the links that are cut, named by [#link]
/// @param proxy the [RegionProxy] process that was started last
public record Regions(
    List<String> names, int delayMs, List<Route> routes, List<String> cuts, OsProcess proxy) {
  public static final Regions NONE =
      new Regions(List.of(), 0, List.of(), List.of(), new OsProcess(0, ""));

  /// The nodes of region `from` reach `targetPort` of another region's node through `proxyPort`.
  record Route(String from, int node, int targetPort, int proxyPort) {}

  /// Chooses a free proxy port for each route.
  public static Regions plan(List<String> names, int delayMs, List<Ports> nodes) {
    Iterator<Integer> free =
        Ports.freeExcept(2 * nodes.size() * (names.size() - 1), nodes).iterator();
    List<Route> routes = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      for (String from : names) {
        if (!from.equals(names.get(i % names.size()))) {
          routes.add(new Route(from, i + 1, nodes.get(i).client(), free.next()));
          routes.add(new Route(from, i + 1, nodes.get(i).controller(), free.next()));
        }
      }
    }
    return new Regions(names, delayMs, routes, List.of(), NONE.proxy);
  }

  public boolean exist() {
    return !names.isEmpty();
  }

  public String of(int node) {
    return names.get((node - 1) % names.size());
  }

  /// Each node of a region has its own zone.
  String rack(int node) {
    return of(node) + "/zone-" + ((node - 1) / names.size() + 1);
  }

  public void require(String region) {
    if (!names.contains(region)) {
      throw CommandFailure.usage(
          "there is no region " + region,
          exist()
              ? "regions: " + String.join(", ", names)
              : "this cluster was started without --regions");
    }
  }

  public static String link(String one, String other) {
    return one.compareTo(other) < 0 ? one + "," + other : other + "," + one;
  }

  boolean isCut(Route route) {
    return cuts.contains(link(route.from, of(route.node)));
  }

  boolean hasCutLink(int node) {
    return routes.stream().anyMatch(route -> route.node == node && isCut(route));
  }

  LoopbackRoutes routesFrom(int node) {
    return new LoopbackRoutes(
        routes.stream()
            .filter(route -> route.from.equals(of(node)))
            .collect(Collectors.toMap(Route::targetPort, Route::proxyPort)));
  }

  public Regions withCuts(Collection<String> links) {
    return new Regions(names, delayMs, routes, List.copyOf(links), proxy);
  }

  Regions withProxy(OsProcess process) {
    return new Regions(names, delayMs, routes, cuts, process);
  }

  /// For `--json`.
  public Map<String, Object> describe() {
    return Json.object(
        "regions", names, "delay_ms", delayMs, "cuts", cuts, "proxy_running", proxy.isAlive());
  }

  public String summary() {
    return "regions "
        + String.join(",", names)
        + "  delay "
        + delayMs
        + " ms each way  cut links: "
        + (!proxy.isAlive()
            ? "all, the proxy is stopped"
            : cuts.isEmpty() ? "none" : String.join(" ", cuts));
  }

  Map<String, Object> toJson() {
    return Json.object(
        "names",
        names,
        "delay_ms",
        delayMs,
        "cuts",
        cuts,
        "pid",
        proxy.pid(),
        "started",
        proxy.started(),
        "routes",
        routes.stream()
            .map(it ->
                Json.object(
                    "from",
                    it.from,
                    "node",
                    it.node,
                    "target",
                    it.targetPort,
                    "proxy",
                    it.proxyPort))
            .toList());
  }

  static Regions fromJson(Map<?, ?> json) {
    List<Route> routes = new ArrayList<>();
    for (Object entry : (List<?>) required(json, "routes")) {
      Map<?, ?> route = (Map<?, ?>) entry;
      routes.add(
          new Route(
              required(route, "from").toString(),
              integer(route, "node"),
              integer(route, "target"),
              integer(route, "proxy")));
    }
    return new Regions(
        strings(json, "names"),
        integer(json, "delay_ms"),
        routes,
        strings(json, "cuts"),
        new OsProcess(integer(json, "pid"), required(json, "started").toString()));
  }

  private static List<String> strings(Map<?, ?> json, String key) {
    return ((List<?>) required(json, key)).stream().map(String::valueOf).toList();
  }
}
