package io.millrace.acceptance.durability;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.NodeProcess;
import java.util.stream.Collectors;

/// A broker, and no controller, that joins a cluster of three nodes.
final class FourthBroker {

  private FourthBroker() {}

  /// Its disk is in the cluster's directory.
  static NodeProcess start(LocalCluster cluster, Clients clients) {
    String id = Clients.get(clients.admin().describeCluster().clusterId());
    String controllers =
        cluster.nodes().stream()
            .map(node -> "127.0.0.1:" + node.path("controller_port").asInt())
            .collect(Collectors.joining(","));
    return new NodeProcess(cluster.directory())
        .with("process.roles", "broker")
        .with("node.id", 4)
        .listeners("PLAINTEXT")
        .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT")
        .with("controller.quorum.bootstrap.servers", controllers)
        .with("log.dirs", cluster.directory().resolve("disk-4"))
        .start("--cluster-id", id);
  }
}
