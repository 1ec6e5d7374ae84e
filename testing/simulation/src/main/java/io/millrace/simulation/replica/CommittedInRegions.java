package io.millrace.simulation.replica;

import io.millrace.log.PartitionLog;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.hostile.HostileClient;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.cluster.WriteCaching;
import io.millrace.simulation.scenario.Scenario;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Every acknowledged record is in `min.insync.racks` regions: when a leader has raised its high
/// watermark, logs in that many regions reach it, durably if the topic syncs.
///
/// This reads the logs, not the ISR. A replica that cannot be read counts, because it may have
/// acknowledged the records just before it failed.
public final class CommittedInRegions {

  private final Scenario scenario;
  private final WriteCaching caching;
  private final Map<Reign, Long> highWatermarks = new HashMap<>();

  public CommittedInRegions(Scenario scenario, WriteCaching caching) {
    this.caching = caching;
    this.scenario = scenario;
  }

  /// @param image the newest of any node
  public void check(List<SimulatedNode> nodes, MetadataImage image) {
    for (SimulatedNode node : nodes) {
      if (node.assembly() instanceof NodeAssembly assembly) {
        assembly.hosted().partitions().stream()
            .filter(Partition::isLeader)
            // The malicious client may impersonate a follower of its own topic.
            .filter(led -> !led.id().topic().equals(HostileClient.TOPIC))
            .forEach(led -> checkLeader(nodes, image, led));
      }
    }
  }

  private void checkLeader(List<SimulatedNode> nodes, MetadataImage image, Partition led) {
    long committed = led.highWatermark();
    Long before = highWatermarks.put(new Reign(led.id(), led.leaderEpoch()), committed);
    PartitionRegistration state =
        image.topics().getPartition(led.id().topicId(), led.id().partition());
    if (before == null
        || committed <= before
        || state == null
        || state.leaderEpoch != led.leaderEpoch()) {
      return;
    }
    List<String> regions =
        nodes.stream()
            .filter(node -> Replicas.contains(state.replicas, node.id()) && mayHold(node, led))
            .map(node -> scenario.regionOf(node.id()))
            .distinct()
            .toList();
    if (regions.size()
        < Math.min(
            scenario.minInSyncRacks(), state.replicas.length - state.addingReplicas.length)) {
      throw new InvariantBroken(
          CommittedInRegions.class,
          String.format(
              "%s is committed up to %d, but only in %s: %s",
              led.topicPartition(), committed, regions, state));
    }
  }

  private boolean mayHold(SimulatedNode node, Partition led) {
    NodeAssembly assembly = node.isReady() ? node.assembly() : null;
    Partition replica = assembly == null ? null : assembly.hosted().partition(led.topicPartition());
    if (replica == null || replica.status().offline()) {
      return true;
    }
    PartitionLog log = replica.hosted().log();
    return (caching.appliesTo(led.id().topic()) ? log.logEndOffset() : log.durableEnd())
        >= led.highWatermark();
  }
}
