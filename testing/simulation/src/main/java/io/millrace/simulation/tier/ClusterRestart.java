package io.millrace.simulation.tier;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.FaultKind;
import java.util.List;
import java.util.Map;

/// Stops all nodes of a cluster, and starts them with another value of a static setting.
record ClusterRestart(LinkedClusters clusters, Site site) {

  /// Also aligns the clocks, because nothing expires while they disagree or have gone back.
  ///
  /// @param latestMs the latest time that a node's clock has shown
  void with(String key, String value, long latestMs) {
    List<SimulatedNode> nodes = site.cluster.nodes().stream().filter(SimulatedNode::isUp).toList();
    nodes.forEach(SimulatedNode::stop);
    clusters.await(site + " stops", () -> nodes.stream().noneMatch(SimulatedNode::isUp));
    long nowMs = nodes.stream().mapToLong(it -> it.machine().clock().wallMs()).max().orElseThrow();
    long alignedMs = Math.clamp(latestMs, nowMs, nowMs + FaultKind.SHORT_SUSPEND.toMillis());
    for (SimulatedNode node : nodes) {
      Map<String, String> settings = node.properties();
      settings.put(key, value);
      node.configure(settings);
      node.start();
      node.machine().jumpClock(alignedMs - node.machine().clock().wallMs());
    }
    clusters.await(site + " recovers", site.cluster::isWhole);
  }
}
