package io.millrace.replication.partition;

import io.millrace.log.StartReason;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import java.nio.ByteBuffer;

/// A partition's following on this broker, of one leader in one epoch: takes over what the leader
/// sends, as it is, and cuts what the leader does not have. Used under the partition's guard.
///
/// Its fetch offset is its acknowledgement. Where the start has found something corrupt, it
/// therefore fetches from there, writes what comes over it, and goes on at its log's end when
/// nothing is corrupt any more; what lies between was acknowledged by a former process, which does
/// not count. Without write caching, it acknowledges only the part of its log that is synced. So it
/// is with its log start: it acknowledges deletions.
final class FollowerReplica implements ReplicaRole {

  private final Replica replica;
  private final int leaderEpoch;
  private final int leader;

  /// As it said last; -1 before its first response.
  private long leaderHighWatermark = -1;

  FollowerReplica(Replica replica) {
    this.replica = replica;
    this.leaderEpoch = replica.state().leaderEpoch();
    this.leader = replica.state().leader();
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public String describe() {
    return "follower of broker " + leader;
  }

  @Override
  public long possibleHighWatermark() {
    return leaderHighWatermark >= 0 ? leaderHighWatermark : replica.offsets().end();
  }

  /// Whether records may have been committed of which this replica knows nothing.
  boolean isUninformed() {
    return leaderHighWatermark < 0 && !replica.state().isInSync(replica.brokerId());
  }

  FollowerPosition.Readiness position(FollowerPosition into) {
    into.progress = replica.progress();
    long end = replica.offsets().end();
    long acknowledged = replica.acknowledgedEnd();
    into.fetchOffset = Math.min(acknowledged, fetchOffset());
    into.logStartOffset = replica.logStart().durable();
    into.lastFetchedEpoch =
        acknowledged < end
            ? replica.log().epochs().epochForOffset(into.fetchOffset - 1)
            : fetchEpoch();
    into.inSync = replica.state().isInSync(replica.brokerId());
    into.yields = replica.isRebuilding() && !replica.underMinInSync();
    into.throttle = replica.followerThrottle();
    return !replica.logStart().isDurable() || acknowledged < end
        ? FollowerPosition.Readiness.SYNCING
        : FollowerPosition.Readiness.READY;
  }

  /// Where this log is like the leader's up to, as far as this replica knows.
  long fetchOffset() {
    CorruptRange corrupt = replica.log().firstDamage();
    return corrupt == null ? replica.offsets().end() : corrupt.firstOffset();
  }

  /// Epoch of the record before, -1 when there is none.
  int fetchEpoch() {
    CorruptRange corrupt = replica.log().firstDamage();
    return corrupt == null
        ? replica.log().latestEpoch()
        : replica.log().epochs().epochForOffset(corrupt.firstOffset() - 1);
  }

  /// Appends what was fetched. The response must belong to this epoch and to the log's end.
  AppendOutcome append(FetchedPartition fetched, ByteBuffer bytes) {
    return replica
        .log()
        .appendAsFollower(bytes, fetched.recordsAt, fetched.recordsLength, leaderEpoch);
  }

  /// Follows the leader's high watermark and log start, as far as this log goes.
  void follow(FetchedPartition fetched) {
    leaderHighWatermark = fetched.highWatermark;
    long end = fetchOffset();
    replica.raiseHighWatermark(Math.min(fetched.highWatermark, end));
    long start = fetched.logStartOffset;
    if (start > replica.offsets().start() && start <= end) {
      replica.log().removal().raiseStart(start, start, StartReason.REPLICATED);
      replica.markProgress();
      replica.raiseHighWatermark(start);
    }
  }

  /// Committed records that this replica lacks.
  long lag() {
    return Math.max(0, leaderHighWatermark - replica.offsets().end());
  }
}
