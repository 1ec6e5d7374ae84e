package io.millrace.replication.partition;

import io.millrace.log.StartReason;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;

/// How the beginning of a partition is deleted (DeleteRecords). The leader's log start rises at
/// once, its followers' with their next fetches; it is done for good when all that count have
/// written it down.
public final class Deletions {

  private final Guard guard;
  private final Replica replica;

  Deletions(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Deletes all records below `offset` ([ProduceResponse#INVALID_OFFSET] for the high watermark)
  /// from this leader's log. It is done for good when [#lowWatermark] has come so far.
  ///
  /// @return the log start offset afterwards, in [PartitionQuery#logStartOffset]
  public PartitionQuery deleteRecords(long offset) {
    return PartitionQuery.run(
        replica,
        -1,
        true,
        (_, result) -> {
          long target = offset == ProduceResponse.INVALID_OFFSET ? result.highWatermark : offset;
          if (!(replica.role() instanceof LeaderReplica leader && leader.allowsTrim())) {
            result.error = Errors.POLICY_VIOLATION;
          } else if (target < 0 || target > result.highWatermark) {
            result.error = Errors.OFFSET_OUT_OF_RANGE;
          } else {
            replica.log().removal().raiseStart(target, result.highWatermark, StartReason.TRIM);
            replica.markProgress();
            guard.effects().storeLogStart();
            result.logStartOffset = replica.log().logStartOffset();
          }
        });
  }

  /// Raises the log start offset, as far as records are committed, and has it stored.
  public void raiseLogStart(long offset, StartReason reason) {
    guard.run(effects -> {
      if (!replica.isUsable()) {
        return;
      }
      long start = Math.min(offset, replica.highWatermark());
      // The caller has decided without the guard.
      if (reason.permits(replica.log(), start)) {
        replica.log().removal().raiseStart(start, replica.highWatermark(), reason);
      }
      if (!replica.logStart().isDurable()) {
        effects.storeLogStart();
      }
      replica.markProgress();
    });
  }

  /// The offset below which everything is deleted on all replicas that count, durably, in
  /// [PartitionQuery#logStartOffset]; -1 while nobody knows. Those who watch the partition are told
  /// when it moves.
  public PartitionQuery lowWatermark() {
    return guard.inspect(replica -> {
      PartitionQuery answer = new PartitionQuery();
      answer.error = replica.leaderError();
      LeaderReplica leader = replica.leader();
      if (leader != null && answer.error == Errors.NONE) {
        answer.logStartOffset = leader.lowWatermark();
        answer.followersLogStart = leader.followersLowWatermark();
      }
      return answer;
    });
  }

  /// The log start was made durable, as it was at some moment before.
  public void onLogStartStored(long start) {
    guard.run(_ -> replica.logStart().onStored(start));
  }
}
