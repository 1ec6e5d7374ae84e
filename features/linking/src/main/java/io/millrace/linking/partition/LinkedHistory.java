package io.millrace.linking.partition;

import io.millrace.linking.cut.PartitionCut;
import io.millrace.log.LogView;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.epoch.EpochsView;
import io.millrace.log.history.Facts;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.HistoryRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what the replicas of a linked topic may read, compact and truncate.
record LinkedHistory(LinkLimits limits) implements HistoryRules {

  private static final Logger LOG = LoggerFactory.getLogger(LinkedHistory.class);

  @Override
  public boolean copiesUpstream() {
    return limits.isMirror();
  }

  @Override
  public int baseEpoch() {
    return limits.sinceLeaderEpoch();
  }

  @Override
  public boolean wasCompacted() {
    return limits.constraints().formerlyCompacted();
  }

  /// Keeps `read_committed`, compaction and uploads below the closed cut.
  @Override
  public long stableLimit(GuardedReplica replica) {
    return limits.isMirror() && limits.cut(replica) instanceof PartitionCut cut
        ? cut.stableOffset()
        : Long.MAX_VALUE;
  }

  @Override
  public long readLimit(GuardedReplica replica) {
    ReplicaLinkState state = ReplicaLinkState.of(replica);
    return state.readLimitEpoch == replica.leaderEpoch() ? state.readLimit : Long.MAX_VALUE;
  }

  @Override
  public long compactionLimit(GuardedReplica replica) {
    return limits.isMirror() ? ReplicaLinkState.of(replica).confirmedBelow : Long.MAX_VALUE;
  }

  @Override
  public EpochEnd endOfEpoch(EpochsView epochs, int epoch, long logEndOffset) {
    return limits.isMirror()
        ? epochs.mirroredEndOffsetFor(epoch, logEndOffset)
        : epochs.endOffsetFor(epoch, logEndOffset);
  }

  @Override
  public EpochEnd endForFetch(
      GuardedReplica replica, EpochEnd end, boolean follower, long fetchOffset) {
    if (!limits.isPromoted(replica)) {
      return end;
    }
    var switchOffset = new SwitchOffset(replica, limits);
    return follower ? switchOffset.limitDeleted(end) : switchOffset.limit(end, fetchOffset);
  }

  /// The leader of a mirror may have copied its source again without this replica. Leader epochs do
  /// not show that, because the new copy has the same ones.
  @Override
  public boolean mustCopyAgain(
      GuardedReplica replica, long fetchOffset, FetchedPartition fetched, ByteBuffer bytes) {
    if (!(limits.isMirror() || mayHaveMissedHealing(replica)) || fetched.logStartOffset < 0) {
      return false;
    }
    LogView log = replica.log();
    ReplicaLinkState state = ReplicaLinkState.of(replica);
    long newCopyMs = limits.constraints().newCopyMs();
    if (log.logStartOffset() == log.logEndOffset()) {
      state.tombstonesCheckedEpoch = replica.leaderEpoch();
      state.checkedCopyMs = newCopyMs;
      return fetched.logStartOffset < log.logStartOffset();
    }
    boolean mayPredateCopy = state.checkedCopyMs != newCopyMs;
    if ((state.tombstonesCheckedEpoch == replica.leaderEpoch() && !mayPredateCopy)
        || !replica.mayBeCompacted()
        || replica.isInSync()) {
      return false;
    }
    boolean hasGap = fetched.hasGapFrom(fetchOffset, bytes);
    if (!hasGap && !mayPredateCopy) {
      return false;
    }
    if (hasGap) {
      state.tombstonesCheckedEpoch = replica.leaderEpoch();
    }
    state.checkedCopyMs = newCopyMs;
    try {
      long newestMs = log.maxTimestamp().timestampMs();
      return (mayPredateCopy && newestMs < newCopyMs)
          || (hasGap && log.nowMs() - newestMs > log.config().compaction().tombstoneMs());
    } catch (IOException e) {
      LOG.warn(
          "{} is copied again, because its newest record cannot be read",
          replica.id().topicPartition(),
          e);
      return true;
    }
  }

  /// Whether this replica may have been offline while the topic was a mirror.
  private boolean mayHaveMissedHealing(GuardedReplica replica) {
    return baseEpoch() > 0 && !replica.isInSync() && replica.log().latestEpoch() < baseEpoch();
  }

  @Override
  public long truncationTarget(GuardedReplica replica, CutPoint point, long target) {
    if (!replica.mayBeCompacted() || point instanceof CutPoint.Unlike) {
      return target;
    }
    LogView log = replica.log();
    boolean missedHealing = mayHaveMissedHealing(replica);
    // Compaction may have removed older values in favor of records that are truncated now. That is
    // impossible at a closed cut, because compaction stays below it.
    boolean losesValues =
        ((limits.isMirror() && !limits.cutIsFinal()) || missedHealing)
            && target < Math.min(replica.highWatermark(), log.activeSegmentBaseOffset());
    // The leader may have copied a compacted log, whose epochs seem to begin later than they did.
    boolean hasLateEpochs = missedHealing && point instanceof CutPoint.Diverged;
    return losesValues || hasLateEpochs ? Math.min(target, log.logStartOffset()) : target;
  }

  /// A failover truncates the mirror at the cut that it has chosen.
  @Override
  public Facts amend(GuardedReplica replica, Facts local) {
    boolean followsUpstream = limits.isMirror() || mayHaveMissedHealing(replica);
    return new Facts(
        local.startOffset(),
        local.endOffset(),
        local.highWatermark(),
        followsUpstream ? Facts.Election.POSSIBLY_UNCLEAN : local.election(),
        limits.cutIsFinal() ? stableLimit(replica) : Long.MAX_VALUE,
        local.corruption(),
        isShared(),
        local.acceptsUnreadable());
  }

  /// A compacted mirror that loses all its records is copied again.
  @Override
  public boolean invalidatesRemoteSegments(GuardedReplica replica, long target) {
    return replica.mayBeCompacted()
        && !limits.cutIsFinal()
        && target <= replica.log().logStartOffset()
        && target < replica.log().logEndOffset();
  }

  @Override
  public void onTruncation(GuardedReplica replica) {
    ReplicaLinkState.of(replica).confirmedBelow = 0;
  }
}
