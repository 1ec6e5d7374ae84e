package io.millrace.server;

import io.millrace.config.NodeConfig;
import io.millrace.metadata.QuorumNode;
import io.millrace.server.http.NodeState;
import io.millrace.server.http.SyncState;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// The state of a node that has opened, for its probes. Any thread.
///
/// @param broker null on a dedicated controller
record NodeReadiness(NodeConfig config, QuorumNode quorum, @Nullable BrokerAssembly broker) {

  /// Whether a node that has started can serve now. A broker stays ready without a quorum, because
  /// it still serves its partitions.
  NodeState state() {
    if (broker != null) {
      BrokerRegistration self = quorum.image().cluster().broker(config.nodeId());
      return self == null || self.fenced() || broker.partitions().lease().isFenced()
          ? NodeState.FENCED
          : NodeState.READY;
    }
    boolean hasLeader =
        quorum.raft().client().leaderAndEpoch().leaderId().isPresent()
            && !quorum.raft().hasLostLeader();
    return hasLeader ? NodeState.READY : NodeState.NO_QUORUM_LEADER;
  }

  NodeState syncState(NodeState state) {
    return SyncState.of(
        state,
        config.nodeId(),
        config.roles().controller(),
        quorum.raft().membership(),
        quorum.image().topics());
  }
}
