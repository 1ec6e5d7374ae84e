package io.millrace.metadata;

import io.millrace.metadata.balance.AutomaticBalancer;
import io.millrace.metadata.balance.BalancerSettings;
import io.millrace.metadata.balance.LeaderRegions;
import io.millrace.metadata.balance.RecentRestarts;
import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.controller.BlockedElections;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.controller.ControllerOrders;
import io.millrace.metadata.controller.ControllerRegistrar;
import io.millrace.metadata.controller.RegionSupportWarning;
import io.millrace.metadata.controller.ThrottleExpiry;
import io.millrace.metadata.evidence.BrokerEvidence;
import io.millrace.metadata.evidence.InheritedSilence;
import io.millrace.metadata.evidence.LeaderEvidence;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.peer.Peers;
import io.millrace.metadata.recovery.FormerVoterFence;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// A node's controller and its background tasks.
///
/// @param host the controller, active or not
/// @param registrar keeps it registered
/// @param brokers fences those that died, while this controller is the active one
/// @param leader replaces one that died, while another controller is
/// @param silence goes on with the silence of the active controller before this one
/// @param elections gets leaders for partitions that wait for a former replica
/// @param balancer moves replicas, while this controller is the active one; null when nobody wants
///   it to
record ControllerRole(
    ControllerHost host,
    ControllerRegistrar registrar,
    BrokerEvidence brokers,
    LeaderEvidence leader,
    InheritedSilence silence,
    BlockedElections elections,
    ThrottleExpiry throttles,
    LeaderRegions leaderRegions,
    RegionSupportWarning regionSupport,
    FormerVoterFence fence,
    @Nullable AutomaticBalancer balancer) {

  List<ImageListener> duties() {
    List<ImageListener> duties =
        new ArrayList<>(
            List.of(
                registrar,
                brokers,
                leader,
                silence,
                elections,
                throttles,
                leaderRegions,
                regionSupport,
                fence));
    if (balancer != null) {
      duties.add(balancer);
    }
    return duties;
  }

  void stop() {
    registrar.stop();
    brokers.stop();
    leader.stop();
    throttles.stop();
    leaderRegions.stop();
    fence.stop();
    if (balancer != null) {
      balancer.stop();
    }
  }

  static LeaderRegions leaderRegions(
      Clock clock,
      EventLoop metadataLoop,
      AbstractConfig config,
      NodeIdentity identity,
      ControllerHost host) {
    return new LeaderRegions(
        metadataLoop,
        identity.nodeId(),
        BalancerSettings.of(config.originals()),
        config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG),
        new ControllerOrders(host.controller(), host.reassignments()),
        new RecentRestarts(clock, LeaderReturnDelay.nanos(config.originals())));
  }

  static @Nullable AutomaticBalancer balancer(
      World world,
      EventLoop metadataLoop,
      QuorumSettings quorum,
      NodeIdentity identity,
      Peers brokers,
      ControllerHost host) {
    AbstractConfig config = quorum.config();
    BalancerSettings settings = BalancerSettings.of(config.originals());
    return settings.mode() == BalancerSettings.Mode.OFF
        ? null
        : new AutomaticBalancer(
            world,
            metadataLoop,
            identity.nodeId(),
            settings,
            config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG),
            config.getLong(ServerLogConfigs.LOG_DELETE_DELAY_MS_CONFIG),
            brokers,
            new ControllerOrders(host.controller(), host.reassignments()));
  }
}
