package io.millrace.replication.partition;

import io.millrace.log.append.AppendOrigin;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;

/// Decides on the appends of clients and coordinators to a linked topic. Used by the leader under
/// the partition's guard, within a step.
record LinkedAppends(Replica replica, LinkedTopic topic) {

  /// The error for a producer, or NONE. It is retriable while the producer may find the partition
  /// writable soon, here or in another cluster.
  Errors refusal() {
    return switch (topic.mode()) {
      case MIRROR ->
          topic.switching() || topic.isFormerPrimary()
              ? Errors.NOT_ENOUGH_REPLICAS
              : Errors.POLICY_VIOLATION;
      case FENCED -> Errors.NOT_ENOUGH_REPLICAS;
      // A new partition waits for a leader epoch that the former primary cannot have used.
      case WRITABLE ->
          replica.state.leaderEpoch() < topic.sinceLeaderEpoch()
              ? Errors.NOT_LEADER_OR_FOLLOWER
              : Errors.NONE;
    };
  }

  Errors beforeTransaction(long producerId) {
    Errors refusal = refusal();
    return refusal == Errors.NONE && replica.isPromoted()
        ? new PromotedProducers(replica).beforeTransaction(producerId)
        : refusal;
  }

  /// @return whether the batch goes on to the log; otherwise `answer` is complete
  boolean admits(
      ByteBuffer bytes, int position, int length, AppendOrigin origin, AppendAnswer answer) {
    Errors error = refusal();
    if (error != Errors.NONE && !origin.isClient()) {
      // A marker with nothing to end succeeds without an append, or its coordinator would hang.
      answer.error = Errors.NONE;
      return !topic.isMirror() && replica.log.producers().firstUnstableOffset() >= 0;
    }
    if (error == Errors.NONE
        && replica.isPromoted()
        && replica.leader() instanceof LeaderReplica leader) {
      error = new PromotedProducers(replica).beforeAppend(leader, bytes, position, length);
    }
    if (topic.mode() == Mode.FENCED && replica.leader() instanceof LeaderReplica leader) {
      // A cancelled switch reopens the partition in the same leader epoch.
      leader.refusedProducers().add(bytes, position, length, replica.host.nanos());
    }
    if (error != Errors.NONE) {
      replica.traffic.onProduce(origin, error);
      answer.refuse(
          error,
          topic.mode() == Mode.WRITABLE
              ? null
              : "The topic is read-only in this cluster because of the cluster link '"
                  + topic.link()
                  + "'. Write to the primary cluster");
    }
    return error == Errors.NONE;
  }
}
