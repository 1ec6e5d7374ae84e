package io.millrace.cli.cluster;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// `--node` or `--region`: the nodes that a command acts on.
final class NodeSelection {
  @Option(
      names = {"-i", "--node"},
      paramLabel = "ID",
      description = "The node's id.")
  @Nullable Integer id;

  @Option(names = "--region", paramLabel = "REGION", description = "All nodes of this region.")
  @Nullable String region;

  boolean isEmpty() {
    return id == null && region == null;
  }

  List<ClusterNode> in(ClusterState cluster) {
    if (id != null && region == null) {
      return List.of(cluster.node(id));
    }
    if (region != null && id == null) {
      return cluster.nodesIn(region);
    }
    throw CommandFailure.usage("give either --node or --region", "for example: --node 1");
  }

  /// Such as `node 1` or `region eu`.
  String name() {
    return region == null ? "node " + id : "region " + region;
  }
}
