package io.millrace.metadata.controller;

import io.millrace.metadata.raft.RaftHost;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.controller.IdentityRecords;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotReader;

/// Writes the first records of a newly active controller: the cluster's incarnation id if it has
/// none, a restore that this node has detected, and a gap in the producer ids after a cold start.
///
/// A quorum that starts cold may have been restored, and the only broker that can tell may be down.
/// The gap is random, so that two starts from the same backup use different ids.
///
/// Registered directly after the controller, so that its event follows the controller's activation
/// and precedes every request. Called on the loop `raft`.
public final class Activation implements RaftClient.Listener<ApiMessageAndVersion> {
  private static final long MIN_GAP = 1L << 29;

  private final int nodeId;
  private final QuorumController controller;
  private final Uuid incarnation;
  private final long producerIdGap;
  private final RaftHost raft;
  private boolean wasActive;

  /// @param incarnation for a cluster that has none
  public Activation(
      int nodeId,
      QuorumController controller,
      Uuid incarnation,
      RandomGenerator random,
      RaftHost raft) {
    this.nodeId = nodeId;
    this.controller = controller;
    this.incarnation = incarnation;
    this.producerIdGap = random.nextLong(MIN_GAP, 2 * MIN_GAP);
    this.raft = raft;
  }

  @Override
  public void handleLeaderChange(LeaderAndEpoch leader) {
    if (leader.isLeader(nodeId)) {
      boolean coldStart = !wasActive && raft.commits().isColdStart();
      int restores =
          coldStart && raft.commits().hasLostCommits()
              ? raft.history().restores().orElse(0) + 1
              : 0;
      IdentityRecords.write(controller, incarnation, coldStart ? producerIdGap : 0, restores);
      wasActive = true;
    }
  }

  @Override
  public void handleCommit(BatchReader<ApiMessageAndVersion> reader) {
    reader.close();
  }

  @Override
  public void handleLoadSnapshot(SnapshotReader<ApiMessageAndVersion> reader) {
    reader.close();
  }

  @Override
  public void handleLoadBootstrap(SnapshotReader<ApiMessageAndVersion> reader) {
    reader.close();
  }
}
