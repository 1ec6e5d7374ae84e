package io.millrace.replication.partition;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.replication.state.ReplicaView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Lookups in a partition that return no records.
final class Queries {

  private final Guard guard;
  private final Replica replica;

  Queries(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  PartitionQuery query(
      int currentLeaderEpoch, boolean leaderOnly, PartitionQuery.Question question) {
    PartitionQuery result = new PartitionQuery();
    guard.run(effects -> {
      result.error = replica.checkEpoch(currentLeaderEpoch, true);
      if (!leaderOnly && result.error == Errors.NOT_LEADER_OR_FOLLOWER && replica.isUsable()) {
        result.error = Errors.NONE;
      }
      if (result.error == Errors.NONE) {
        LeaderReplica leader = replica.leader();
        result.leaderEpoch = replica.state().leaderEpoch();
        result.highWatermark = replica.highWatermark();
        result.lastStableOffset = replica.stableOffset();
        result.leaderEpochStart = leader == null ? -1 : leader.epochStart();
        try {
          question.ask(replica.log(), result);
        } catch (DamagedBatchException e) {
          // The disk is sound, and so are the other logs on it.
          result.error = Errors.CORRUPT_MESSAGE;
        } catch (CorruptIndexException | IncompleteSegmentException e) {
          // A worker makes the index anew. Clients take this error for a reason to ask again.
          result.error = Errors.KAFKA_STORAGE_ERROR;
        } catch (IOException e) {
          effects.failDisk(e);
          result.error = Errors.KAFKA_STORAGE_ERROR;
        }
      }
    });
    return result;
  }

  List<ReplicaView> replicasHolding(long offset) {
    return guard.inspect(replica -> {
      LeaderReplica leader = replica.leader();
      if (leader == null) {
        return List.of();
      }
      List<ReplicaView> views = new ArrayList<>();
      views.add(new ReplicaView(replica.brokerId(), replica.log().logEndOffset(), 0));
      long now = replica.host().nanos();
      for (FollowerProgress follower : leader.followers()) {
        if (replica.state().isInSync(follower.brokerId())
            && follower.logEndOffset() >= offset
            && follower.logStartOffset() <= offset) {
          views.add(
              new ReplicaView(
                  follower.brokerId(),
                  follower.logEndOffset(),
                  follower.nanosSinceCaughtUp(now) / 1_000_000));
        }
      }
      return views;
    });
  }
}
