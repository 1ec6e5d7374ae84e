package io.millrace.replication.partition;

import io.millrace.log.StartReason;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;

/// How the beginning of a partition is deleted (DeleteRecords). The leader's log start rises at
/// once, its followers' with their next fetches; it is done for good when all that count have
/// written it down.
final class Deletions {

  private final Partition partition;
  private final Replica replica;

  Deletions(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  PartitionQuery delete(long offset) {
    PartitionQuery answer =
        partition.query(
            -1,
            (log, result) -> {
              long target =
                  offset == ProduceResponse.INVALID_OFFSET ? result.highWatermark : offset;
              if (!log.config().allowsTrim() || replica.copiesUpstream()) {
                result.error = Errors.POLICY_VIOLATION;
              } else if (target < 0 || target > result.highWatermark) {
                result.error = Errors.OFFSET_OUT_OF_RANGE;
              } else {
                log.removal().raiseStart(target, result.highWatermark, StartReason.TRIM);
                replica.markProgress();
                result.logStartOffset = log.logStartOffset();
              }
            });
    if (answer.error() == Errors.NONE) {
      replica.host().storeLogStart(partition);
    }
    return answer;
  }

  void raiseStart(long offset, StartReason reason) {
    Effects effects;
    synchronized (replica) {
      if (!replica.isUsable()) {
        return;
      }
      effects = replica.begin();
      long start = Math.min(offset, replica.highWatermark());
      // The caller has decided without the guard.
      if (reason.permits(replica.log(), start)) {
        replica.log().removal().raiseStart(start, replica.highWatermark(), reason);
      }
      if (!replica.isLogStartDurable()) {
        effects.storeLogStart();
      }
      replica.markProgress();
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  PartitionQuery lowWatermark() {
    PartitionQuery answer = new PartitionQuery();
    synchronized (replica) {
      answer.error = replica.leaderError();
      LeaderReplica leader = replica.leader();
      if (leader != null && answer.error == Errors.NONE) {
        answer.logStartOffset = leader.lowWatermark();
        answer.followersLogStart = leader.followersLowWatermark();
      }
    }
    return answer;
  }

  void onStored(long start) {
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.onLogStartStored(start);
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// Has the log start written down, if a crash could bring back what was deleted.
  void requestStore() {
    boolean durable;
    synchronized (replica) {
      durable = !replica.lifecycle().hasLog() || replica.isLogStartDurable();
    }
    if (!durable) {
      replica.host().storeLogStart(partition);
    }
  }
}
