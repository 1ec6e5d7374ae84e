package io.millrace.server.balancer;

import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.peer.Peers;
import io.millrace.runtime.World;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;

/// Assembles the balancing duties of a controller.
public record Balancers(LeaderElections elections, BalancerExecutor executor) {

  public static Balancers of(
      World world, QuorumNode quorum, int nodeId, AbstractConfig config, Peers brokers) {
    var elections = new LeaderElections(world.clock(), quorum, nodeId, config);
    return new Balancers(
        elections, new BalancerExecutor(world, quorum, nodeId, config, brokers, elections));
  }

  public List<ImageListener> listeners() {
    return List.of(elections, executor);
  }

  /// Any thread.
  public void stop() {
    elections.stop();
    executor.stop();
  }
}
