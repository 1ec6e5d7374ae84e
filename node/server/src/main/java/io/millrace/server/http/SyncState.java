package io.millrace.server.http;

import io.millrace.metadata.raft.Membership;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Decides `/syncz`: whether a node has caught up, so that a rolling restart may continue.
public final class SyncState {
  private SyncState() {}

  /// Refines the state that `/readyz` reports.
  public static NodeState of(
      NodeState state, int nodeId, boolean controller, Membership membership, TopicsImage topics) {
    if (state == NodeState.STARTING) {
      return switch (membership) {
        case UNKNOWN -> state;
        case NONE -> NodeState.NEVER_JOINED;
        case OBSERVER, VOTER -> NodeState.REJOINING;
      };
    }
    if (state != NodeState.READY) {
      return state;
    }
    if (controller && membership != Membership.VOTER) {
      return NodeState.NOT_A_VOTER;
    }
    for (TopicImage topic : topics.topicsById().values()) {
      if (topic.partitions().values().stream().anyMatch(partition -> lags(nodeId, partition))) {
        return NodeState.OUT_OF_SYNC;
      }
    }
    return NodeState.READY;
  }

  /// A partition without a leader does not count: it may wait for a node that starts after this
  /// one. Neither does a replica that a reassignment is still adding.
  private static boolean lags(int nodeId, PartitionRegistration partition) {
    return partition.hasLeader()
        && Replicas.contains(partition.replicas, nodeId)
        && !Replicas.contains(partition.addingReplicas, nodeId)
        && !Replicas.contains(partition.isr, nodeId);
  }
}
