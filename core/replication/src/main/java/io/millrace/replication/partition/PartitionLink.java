package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.BatchHeader;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.metadata.link.PartitionCut;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The operations of a cluster link on a partition that this broker leads. Any thread.
///
/// A mirror's log has only the source's leader epochs, and its own leader epoch is at least as
/// high. A leader that truncates its log stops leading until the next leader epoch, in which
/// followers and consumers detect the truncation as after an unclean election.
public final class PartitionLink {
  private final Partition partition;
  private final Replica replica;
  private final Following following;

  /// A leader's log at one moment.
  ///
  /// @param lastEpoch of the last batch; -1 if there is none
  /// @param switchOffset the first offset written since the promotion; -1 if there was none, or if
  ///   it is unknown
  /// @param drained fenced, fully replicated, and without open transactions
  public record Position(
      LinkedTopic topic,
      LogConfig config,
      int leaderEpoch,
      long startOffset,
      long highWatermark,
      long endOffset,
      int lastEpoch,
      long switchOffset,
      boolean writable,
      boolean drained) {

    public boolean isEmpty() {
      return startOffset == endOffset;
    }

    /// Whether the mirror has deleted all its records, up to an offset above the source's log
    /// start. No leader epoch is left to show which of those offsets the source has reused.
    public boolean skipsRecordsFrom(long sourceStart) {
      return isEmpty() && sourceStart >= 0 && sourceStart < startOffset;
    }
  }

  /// A mirror's records below `offset`, and the settings by which it would compact them.
  public record PendingCompaction(int leaderEpoch, long offset, CompactionConfig config) {}

  PartitionLink(Partition partition, Replica replica, Following following) {
    this.partition = partition;
    this.replica = replica;
    this.following = following;
  }

  /// Null unless this replica leads a linked partition.
  public @Nullable Position position() {
    synchronized (replica) {
      LinkedTopic topic = replica.linked;
      if (topic == null || !replica.isLeading() || !replica.isUsable()) {
        return null;
      }
      PartitionLog log = replica.log;
      return new Position(
          topic,
          log.config(),
          replica.state.leaderEpoch(),
          log.logStartOffset(),
          replica.highWatermark(),
          log.logEndOffset(),
          log.epochs().epochForOffset(log.logEndOffset() - 1),
          replica.isPromoted() ? replica.switchOffset.known() : -1,
          new LinkedAppends(replica, topic).refusal() == Errors.NONE
              && !replica.linkLimits.lacksLease(),
          topic.mode() == Mode.FENCED && replica.stableOffset() == log.logEndOffset());
    }
  }

  /// Null unless this leader knows a switch offset that differs from the recorded one.
  public @Nullable Position unrecordedSwitch() {
    synchronized (replica) {
      return replica.isPromoted()
              && position() instanceof Position log
              && log.switchOffset() >= 0
              && log.switchOffset() != replica.linkLimits.recordedSwitchOffset()
          ? log
          : null;
    }
  }

  /// Constant within a leader epoch.
  public boolean isMirror() {
    synchronized (replica) {
      return replica.isMirror();
    }
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  public boolean mayBeCompacted() {
    synchronized (replica) {
      return replica.linkLimits.mayBeCompacted();
    }
  }

  /// Appends batches that the source has read from `fetchOffset`.
  public FetchedOutcome append(
      int leaderEpoch, long fetchOffset, ByteBuffer bytes, int position, int length) {
    Effects effects;
    FetchedOutcome outcome;
    synchronized (replica) {
      if (!mirrors(leaderEpoch, fetchOffset) || replica.linkLimits.cutIsFinal()) {
        return FetchedOutcome.STALE;
      }
      if (length == 0) {
        return FetchedOutcome.TAKEN;
      }
      if (lowersEpoch(bytes, position, length)) {
        return FetchedOutcome.UNLIKE;
      }
      effects = replica.begin();
      if (appendUnchanged(replica, bytes, position, length) instanceof AppendOutcome.Appended) {
        replica.traffic.recordsIn += replica.log.logEndOffset() - fetchOffset;
        replica.traffic.bytesIn += length;
        outcome = FetchedOutcome.TAKEN;
      } else {
        outcome =
            replica.log.isSpannedBy(bytes, position, length)
                ? FetchedOutcome.SPANS_START
                : FetchedOutcome.REFUSED;
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
    return outcome;
  }

  /// After a restore, the source may begin this log's last leader epoch at a later offset.
  private boolean lowersEpoch(ByteBuffer bytes, int position, int length) {
    long last = replica.log.logEndOffset() - 1;
    if (last < replica.log.logStartOffset()
        || length < BatchHeader.SIZE
        || BatchHeader.magic(bytes, position) < RecordBatch.MAGIC_VALUE_V2) {
      return false;
    }
    int epoch = BatchHeader.leaderEpoch(bytes, position);
    return epoch >= 0 && epoch < replica.log.epochs().epochForOffset(last);
  }

  /// Under the guard, within a step.
  static AppendOutcome appendUnchanged(
      Replica replica, ByteBuffer bytes, int position, int length) {
    AppendOutcome outcome =
        replica.log.appendAsFollower(bytes, position, length, replica.state.leaderEpoch());
    if (outcome instanceof AppendOutcome.Appended appended) {
      replica.progress++;
      if (appended.flushDue()) {
        replica.effects.flush();
      }
      replica.advance(replica.effects);
    } else if (outcome instanceof AppendOutcome.Failed failed) {
      replica.effects.failDisk(failed.cause());
    }
    return outcome;
  }

  /// The first offset at which this log differs from a source that reports this diverging epoch.
  public long divergence(EpochEnd sourceEnd) {
    synchronized (replica) {
      return new FollowerReplica(replica).divergence(sourceEnd);
    }
  }

  /// Truncates a mirror, unless its leader epoch or its end has changed. Blocks.
  public void truncate(int leaderEpoch, CutPoint point) {
    var saved =
        following.saveCommitted(
            () -> mirrors(leaderEpoch, point.asked()) ? new FollowerReplica(replica) : null, point);
    if (saved == null) {
      return;
    }
    Effects effects;
    long target;
    synchronized (replica) {
      var follower = new FollowerReplica(replica);
      if (!mirrors(leaderEpoch, point.asked()) || !saved.isCurrent(follower, point)) {
        return;
      }
      target = follower.decideCut(point);
      effects = replica.begin();
      replica.become(ReplicaRole.None.NONE, "its mirror is truncated", effects);
      effects.fail(replica.acks.takeAll(), Errors.NOT_LEADER_OR_FOLLOWER);
      replica.resignedEpoch = leaderEpoch;
      if (replica.linkLimits.mayBeCompacted()
          && !replica.linkLimits.cutIsFinal()
          && target <= replica.log.logStartOffset()
          && target < replica.log.logEndOffset()) {
        partition.tier().requireDiscard(point.target(follower));
      } else {
        partition.tier().skipCheck(leaderEpoch + 1);
      }
      replica.cutting = true;
      replica.lowerHighWatermark(target);
      effects.end(replica);
    }
    effects.run(partition, replica);
    following.rewrite(target, () -> following.cutAt(saved, point, leaderEpoch));
  }

  /// The leader epoch that this replica needs in order to lead again after [#truncate], or -1.
  public int awaitedEpoch() {
    synchronized (replica) {
      return replica.hasResigned() ? replica.resignedEpoch + 1 : -1;
    }
  }

  /// No transactional batch lies at or above this offset.
  public long transactionalEnd() {
    synchronized (replica) {
      return replica.log.producers().transactionalEnd();
    }
  }

  /// The offset of the stored closed cut; the maximum if there is none.
  public long cutOffset() {
    synchronized (replica) {
      return replica.linkLimits.cut() instanceof PartitionCut cut ? cut.offset() : Long.MAX_VALUE;
    }
  }

  /// The cut that a failover has chosen for this mirror. Once it is returned, the log no longer
  /// grows.
  public @Nullable PartitionCut finalCut() {
    synchronized (replica) {
      return replica.isMirror() && replica.linkLimits.cutIsFinal()
          ? replica.linkLimits.cut()
          : null;
    }
  }

  /// Whether the mirror is unchanged, and no in-sync replica has a longer or shorter log.
  public boolean isReplicated(Position log) {
    synchronized (replica) {
      return mirrors(log.leaderEpoch(), log.endOffset())
          && replica.leader() instanceof LeaderReplica leader
          && leader.followersAreAtEnd();
    }
  }

  /// The offset from which the closed cut may still have to read the log.
  public long firstOffsetBeyondCut() {
    synchronized (replica) {
      return replica.linkLimits.cut() instanceof PartitionCut cut
              && transactionalEnd() > cut.stableOffset()
          ? cut.stableOffset()
          : Long.MAX_VALUE;
    }
  }

  /// Records from this offset on are not compacted.
  public long compactionLimit() {
    synchronized (replica) {
      return replica.linkLimits.compactionLimit();
    }
  }

  /// Null unless a sealed segment waits for [#permit]. For leaders and followers.
  public @Nullable PendingCompaction pendingCompaction() {
    synchronized (replica) {
      PartitionLog log = replica.log;
      return replica.isUsable()
              && log.config().compact()
              && compactionLimit()
                  < Math.min(replica.highWatermark(), log.activeSegmentBaseOffset())
          ? new PendingCompaction(
              replica.state.leaderEpoch(), replica.highWatermark(), log.config().compaction())
          : null;
    }
  }

  /// Has no effect in a later leader epoch, in which the offsets may hold other records.
  public void permit(PendingCompaction pending) {
    synchronized (replica) {
      if (replica.isUsable() && replica.state.leaderEpoch() == pending.leaderEpoch) {
        replica.linkLimits.limitCompaction(Math.min(pending.offset, replica.highWatermark()));
      }
    }
  }

  /// For leaders and followers.
  public void leaseUntil(long nanos) {
    synchronized (replica) {
      replica.linkLimits.leaseUntil(nanos);
    }
  }

  private boolean mirrors(int leaderEpoch, long endOffset) {
    return replica.isUsable()
        && replica.leader() instanceof LeaderReplica leader
        && leader.isMirror()
        && leader.leaderEpoch() == leaderEpoch
        && replica.log.logEndOffset() == endOffset;
  }
}
