package io.millrace.replication.partition;

import io.millrace.log.append.AppendOutcome;
import io.millrace.replication.policy.GuardedReplica;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;

/// A leader that copies an upstream log, with that log's offsets and leader epochs. Towards its
/// followers it is an ordinary leader. Used under the partition's guard.
final class MirrorLeader extends LeaderReplica implements GuardedReplica.Mirror {

  MirrorLeader(Replica replica) {
    super(replica);
  }

  /// The log has only upstream epochs, and none without a record.
  @Override
  void recordEpochStart() {
    replica.log().epochs().truncateFromEnd(epochStart());
  }

  /// The log start follows the upstream one.
  @Override
  boolean allowsTrim() {
    return false;
  }

  @Override
  public boolean append(ByteBuffer bytes, int position, int length) {
    long end = replica.log().logEndOffset();
    if (replica.view().appendUnchanged(bytes, position, length) instanceof AppendOutcome.Appended) {
      replica.traffic().onAppend(replica.log().logEndOffset() - end, length);
      return true;
    }
    return false;
  }

  /// Stops leading for the rest of this epoch, so that the log can be truncated to `target` (E3).
  void resign(long target, long divergedAt) {
    boolean invalidates = replica.history().invalidatesRemoteSegments(replica.view(), target);
    replica.become(ReplicaRole.None.NONE, "it truncates its log to follow the upstream log");
    replica.failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
    replica.roles().onResignation(invalidates ? divergedAt : -1);
  }
}
