package io.millrace.metadata.raft;

import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftClients;

/// A node's part in the controller quorum.
public enum Membership {
  /// The metadata log has not been read yet.
  UNKNOWN,
  /// The node has no metadata and has never learned of an election.
  NONE,
  OBSERVER,
  VOTER;

  /// Loop `raft`.
  static Membership of(KafkaRaftClient<?> client) {
    if (RaftClients.isVoter(client)) {
      return VOTER;
    }
    return RaftClients.epoch(client) == 0 && client.logEndOffset() == 0 ? NONE : OBSERVER;
  }
}
