package io.millrace.server.balancer;

import io.millrace.config.BalancerSettings;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.image.ImageListener;
import io.millrace.peer.Peers;
import io.millrace.runtime.World;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.ReplicationConfigs;

/// Assembles the balancing duties of a controller.
public record Balancers(
    LeaderRegions regions, PreferredElections elections, BalancerExecutor executor) {

  public static Balancers of(
      World world, QuorumNode quorum, int nodeId, AbstractConfig config, Peers brokers) {
    boolean elects = config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG);
    long intervalMs =
        TimeUnit.SECONDS.toMillis(
            Math.max(
                1,
                config.getLong(ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG)));
    var requests = new BalancerRequests(quorum.controllerHost());
    var restarts = new RecentRestarts(world.clock(), LeaderReturnDelay.nanos(config.originals()));
    return new Balancers(
        new LeaderRegions(
            quorum.metadataLoop(),
            nodeId,
            BalancerSettings.of(config.originals()),
            elects,
            requests,
            restarts),
        new PreferredElections(
            quorum.metadataLoop(), nodeId, elects, intervalMs, requests, restarts),
        new BalancerExecutor(world, quorum, nodeId, config, brokers));
  }

  public List<ImageListener> listeners() {
    return List.of(regions, elections, executor);
  }

  /// Any thread.
  public void stop() {
    regions.stop();
    elections.stop();
    executor.stop();
  }
}
