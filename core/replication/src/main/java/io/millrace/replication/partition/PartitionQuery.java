package io.millrace.replication.partition;

import io.millrace.log.LogView;
import io.millrace.log.OffsetTimestamp;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.IncompleteSegmentException;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The answer to a question about a partition: what its guard saw at one moment.
public final class PartitionQuery {

  Errors error = Errors.NONE;
  int leaderEpoch = -1;
  long highWatermark = -1;
  long lastStableOffset = -1;
  long leaderEpochStart = -1;
  long leaderEpochAgeNanos;
  long logStartOffset = -1;
  long followersLogStart = -1;

  /// For the question's own result.
  public @Nullable OffsetTimestamp found;

  PartitionQuery() {}

  /// A question, asked under the partition's guard: short, and calls nobody.
  @FunctionalInterface
  public interface Question {
    void ask(LogView log, PartitionQuery answer) throws IOException;
  }

  /// Runs the question in a step.
  static PartitionQuery run(
      Replica replica, int currentLeaderEpoch, boolean leaderOnly, Question question) {
    PartitionQuery result = new PartitionQuery();
    replica
        .guard()
        .run(effects -> {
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
            result.leaderEpochAgeNanos = leader == null ? 0 : leader.epochAgeNanos();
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

  public Errors error() {
    return error;
  }

  public void refuse(Errors why) {
    error = why;
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  public long highWatermark() {
    return highWatermark;
  }

  public long lastStableOffset() {
    return lastStableOffset;
  }

  /// The log end at which the current leader took over. Until the high watermark has reached it,
  /// the committed end is not known (KIP-207).
  public long leaderEpochStart() {
    return leaderEpochStart;
  }

  /// The time since the current leader took over.
  public long leaderEpochAgeNanos() {
    return leaderEpochAgeNanos;
  }

  public long logStartOffset() {
    return logStartOffset;
  }

  /// Where the question was for the low watermark: how far it would be but for the leader's own
  /// disk, which is about to have the log start; -1 while nobody knows.
  public long followersLogStart() {
    return followersLogStart;
  }
}
