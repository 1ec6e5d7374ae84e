package io.millrace.simulation.fault;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.tiering.catalog.Catalog;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// Deletes all records of `__remote_log_metadata`, or the older half, on every replica.
final class CatalogLoss {

  private CatalogLoss() {}

  static void inject(SimulatedCluster cluster, World machine, Fault fault) {
    ClusterClient client =
        new ClusterClient(
            machine,
            machine.loops().getFirst(),
            "catalog-loss-" + fault.number(),
            cluster.bootstrap());
    client.later(() ->
        client.refresh(
            List.of(Catalog.TOPIC),
            _ -> cluster.nodes().forEach(node -> deleteAt(node, client, fault.detail() % 2 == 0))));
  }

  private static void deleteAt(SimulatedNode node, ClusterClient client, boolean all) {
    if (!(node.assembly() instanceof NodeAssembly assembly) || !client.knows(node.id())) {
      return;
    }
    for (Partition shard : assembly.hosted().partitions()) {
      if (shard.id().topic().equals(Catalog.TOPIC) && shard.isLeader()) {
        long offset =
            all ? shard.highWatermark() : (shard.logStartOffset() + shard.highWatermark()) / 2;
        client
            .broker(node.id())
            .send(
                ApiKeys.DELETE_RECORDS,
                AdminRequests.trim(shard.topicPartition(), offset),
                _ -> {});
      }
    }
  }
}
