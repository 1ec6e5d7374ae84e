package io.millrace.benchmark.broker;

import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterPlan;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.Ports;
import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Millrace, Kafka or the floor. All get their ports, listeners and quorum from the [ClusterPlan]
/// of `millrace cluster start`.
///
/// @param defaults lines of `server.properties`, as in [ClusterSettings]
/// @param hasMetrics whether it accepts `metrics.listener`
record Product(String name, String version, String defaults, boolean hasMetrics, Starter starter) {
  /// A local cluster sets these, but a benchmark measures the shipped defaults.
  private static final List<String> OMITTED =
      List.of(
          "default.replication.factor", "min.insync.replicas", "group.initial.rebalance.delay.ms");

  interface Starter {
    /// Returns the command line of the node's JVM, and formats the node unless that does.
    ///
    /// @param format options of `kafka-storage format`
    List<String> prepare(ClusterState cluster, ClusterNode node, List<String> format)
        throws IOException;
  }

  /// A node without a metrics listener, not started yet.
  BrokerUnderTest standalone(Path directory) throws IOException {
    ClusterState cluster = ClusterPlan.fresh(directory, Ports.free(1));
    return configure(name, cluster, cluster.node(1), ClusterSettings.NONE, false);
  }

  BrokerCluster cluster(Path directory, int nodes, ClusterSettings settings) throws IOException {
    ClusterState cluster = ClusterPlan.fresh(directory, Ports.free(nodes));
    List<BrokerUnderTest> members = new ArrayList<>();
    for (ClusterNode node : cluster.nodes()) {
      members.add(configure(name + "-" + node.id(), cluster, node, settings, hasMetrics));
    }
    return new BrokerCluster(members);
  }

  private BrokerUnderTest configure(
      String nodeName,
      ClusterState cluster,
      ClusterNode node,
      ClusterSettings settings,
      boolean servesMetrics)
      throws IOException {
    Map<String, String> planned = ClusterPlan.properties(cluster, node, List.of());
    OMITTED.forEach(planned::remove);
    if (!servesMetrics) {
      planned.remove("metrics.listener");
    }
    planned.put("log.dirs", Files.createDirectories(logDirectory(node)).toString());
    var text = new StringBuilder(defaults);
    planned.forEach((key, value) -> text.append(key + "=" + value + "\n"));
    Files.writeString(
        propertiesFile(node),
        (text + settings.properties())
            .replace("${id}", Integer.toString(node.id()))
            .replace("${port}", Integer.toString(node.ports().client()))
            .replace("${controllerPort}", Integer.toString(node.ports().controller()))
            .replace("${nodesPort}", FreePorts.choose(1).getFirst().toString())
            .replace("${logs}", logDirectory(node).toString())
            .replace("${replication}", Integer.toString(Math.min(3, cluster.nodes().size()))));
    List<String> format = new ArrayList<>(node.formatOptions());
    format.addAll(settings.format());
    return new BrokerUnderTest(
        nodeName, this, node, starter.prepare(cluster, node, format), servesMetrics);
  }

  static Path propertiesFile(ClusterNode node) {
    return node.dir().resolve("server.properties");
  }

  static Path logDirectory(ClusterNode node) {
    return node.dir().resolve("data");
  }

  static String resource(String file) throws IOException {
    try (InputStream in = Product.class.getResourceAsStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
