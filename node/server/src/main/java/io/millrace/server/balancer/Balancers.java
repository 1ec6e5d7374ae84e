package io.millrace.server.balancer;

import io.millrace.config.BalancerSettings;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.peer.Peers;
import io.millrace.runtime.World;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.ReplicationConfigs;

/// Assembles the balancing duties of a controller.
public record Balancers(LeaderRegions regions, BalancerExecutor executor) {

  public static Balancers of(
      World world, QuorumNode quorum, int nodeId, AbstractConfig config, Peers brokers) {
    return new Balancers(
        new LeaderRegions(
            quorum.metadataLoop(),
            nodeId,
            BalancerSettings.of(config.originals()),
            config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG),
            new BalancerRequests(quorum.controllerHost()),
            new RecentRestarts(world.clock(), LeaderReturnDelay.nanos(config.originals()))),
        new BalancerExecutor(world, quorum, nodeId, config, brokers));
  }

  public List<ImageListener> listeners() {
    return List.of(regions, executor);
  }

  /// Any thread.
  public void stop() {
    regions.stop();
    executor.stop();
  }
}
