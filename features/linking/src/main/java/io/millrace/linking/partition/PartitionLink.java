package io.millrace.linking.partition;

import io.millrace.linking.cut.PartitionCut;
import io.millrace.log.LogView;
import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.GuardedReplica.Resignation;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The operations of a cluster link on a partition that this broker leads. Any thread.
///
/// A mirror's log has only the source's leader epochs, and its own leader epoch is at least as
/// high. A leader that truncates its log stops leading until the next leader epoch, in which
/// followers and consumers detect the truncation as after an unclean election.
public record PartitionLink(Partition partition) {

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
      long compactedBelow,
      boolean writable,
      boolean drained) {

    public boolean isEmpty() {
      return startOffset == endOffset;
    }

    /// Whether the last record is from before this cluster gave up the primary role.
    public boolean endsWithLocalWrites() {
      return !isEmpty() && topic.isFormerPrimary() && lastEpoch < topic.sinceLeaderEpoch();
    }

    /// Whether the mirror has deleted all its records, up to an offset above the source's log
    /// start. No leader epoch is left to show which of those offsets the source has reused.
    public boolean skipsRecordsFrom(long sourceStart) {
      return isEmpty() && sourceStart >= 0 && sourceStart < startOffset;
    }
  }

  /// A mirror's records below `offset`, and the settings by which it would compact them.
  public record PendingCompaction(int leaderEpoch, long offset, CompactionConfig config) {}

  /// Null unless this replica leads a linked partition.
  public @Nullable Position position() {
    return partition.<@Nullable Position>inspect(PartitionLink::positionOf);
  }

  private static @Nullable Position positionOf(GuardedReplica replica) {
    LinkLimits limits = LinkLimits.of(replica);
    LinkedTopic topic = limits.topic();
    if (topic == null || !replica.isLeader() || !replica.isUsable()) {
      return null;
    }
    LogView log = replica.log();
    return new Position(
        topic,
        log.config(),
        replica.leaderEpoch(),
        log.logStartOffset(),
        replica.highWatermark(),
        log.logEndOffset(),
        log.epochs().epochForOffset(log.logEndOffset() - 1),
        limits.isPromoted(replica) ? new SwitchOffset(replica, limits).known() : -1,
        log.compactedBelow(),
        limits.writeError(replica) == Errors.NONE && !limits.lacksLease(replica),
        topic.mode() == Mode.FENCED
            && replica.lastStableOffset() == log.logEndOffset()
            // The stable offset passes an open transaction whose records were deleted.
            && log.producers().firstUnstableOffset() < 0);
  }

  /// Null unless this leader knows a switch offset that differs from the recorded one.
  public @Nullable Position unrecordedSwitch() {
    return partition.<@Nullable Position>inspect(replica -> {
      LinkLimits limits = LinkLimits.of(replica);
      return limits.isPromoted(replica)
              && positionOf(replica) instanceof Position log
              && log.switchOffset() >= 0
              && log.switchOffset() != limits.recordedSwitchOffset(replica)
          ? log
          : null;
    });
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  public boolean mayBeCompacted() {
    return partition.inspect(GuardedReplica::mayBeCompacted);
  }

  /// Whether [#append] waits for the catalog of tiered storage.
  public boolean awaitsCatalog() {
    return partition.inspect(replica -> replica.policy().remote().delaysCopy(replica));
  }

  /// Appends batches that the source has read from `fetchOffset`.
  public FetchedOutcome append(
      int leaderEpoch, long fetchOffset, ByteBuffer bytes, int position, int length) {
    return partition.update(replica -> {
      GuardedReplica.Mirror mirror = replica.mirrorAt(leaderEpoch, fetchOffset);
      if (mirror == null || LinkLimits.of(replica).cutIsFinal()) {
        return FetchedOutcome.STALE;
      }
      if (length == 0) {
        return FetchedOutcome.TAKEN;
      }
      if (replica.policy().remote().delaysCopy(replica)) {
        return FetchedOutcome.STALE;
      }
      LogView log = replica.log();
      if (lowersEpoch(log, bytes, position, length)) {
        return FetchedOutcome.UNLIKE;
      }
      if (mirror.append(bytes, position, length)) {
        return FetchedOutcome.TAKEN;
      }
      return log.isSpannedBy(bytes, position, length)
          ? FetchedOutcome.SPANS_START
          : FetchedOutcome.REFUSED;
    });
  }

  /// After a restore, the source may begin this log's last leader epoch at a later offset.
  private static boolean lowersEpoch(LogView log, ByteBuffer bytes, int position, int length) {
    long last = log.logEndOffset() - 1;
    if (last < log.logStartOffset()
        || length < BatchHeader.SIZE
        || BatchHeader.magic(bytes, position) < RecordBatch.MAGIC_VALUE_V2) {
      return false;
    }
    int epoch = BatchHeader.leaderEpoch(bytes, position);
    return epoch >= 0 && epoch < log.epochs().epochForOffset(last);
  }

  /// The leader epoch that this replica needs in order to lead again after a truncation, or -1.
  public int awaitedEpoch() {
    return partition.inspect(replica ->
        replica.resignation() instanceof Resignation resignation
                && resignation.leaderEpoch() == replica.leaderEpoch()
            ? resignation.leaderEpoch() + 1
            : -1);
  }

  /// No transactional batch lies at or above this offset.
  public long transactionalEnd() {
    return partition.inspect(replica -> replica.log().producers().transactionalEnd());
  }

  /// The offset of the stored closed cut; the maximum if there is none.
  public long cutOffset() {
    return partition.inspect(replica ->
        LinkLimits.of(replica).cut(replica) instanceof PartitionCut cut
            ? cut.offset()
            : Long.MAX_VALUE);
  }

  /// The cut that a failover has chosen for this mirror. Once it is returned, the log no longer
  /// grows.
  public @Nullable PartitionCut finalCut() {
    return partition.<@Nullable PartitionCut>inspect(replica -> {
      LinkLimits limits = LinkLimits.of(replica);
      return limits.isMirror() && limits.cutIsFinal() ? limits.cut(replica) : null;
    });
  }

  /// Whether the mirror is unchanged, and no in-sync replica has a longer or shorter log.
  public boolean isReplicated(Position log) {
    return partition.inspect(replica ->
        replica.mirrorAt(log.leaderEpoch(), log.endOffset()) instanceof GuardedReplica.Mirror mirror
            && mirror.followersAreAtEnd());
  }

  /// The offset from which the closed cut may still have to read the log.
  public long firstOffsetBeyondCut() {
    return partition.inspect(replica ->
        LinkLimits.of(replica).cut(replica) instanceof PartitionCut cut
                && replica.log().producers().transactionalEnd() > cut.stableOffset()
            ? cut.stableOffset()
            : Long.MAX_VALUE);
  }

  /// Null unless a sealed segment waits for [#permit]. For leaders and followers.
  public @Nullable PendingCompaction pendingCompaction() {
    return partition.<@Nullable PendingCompaction>inspect(replica -> {
      LogView log = replica.log();
      return replica.isUsable()
              && log.config().compact()
              && replica.policy().history().compactionLimit(replica)
                  < Math.min(replica.highWatermark(), log.activeSegmentBaseOffset())
          ? new PendingCompaction(
              replica.leaderEpoch(), replica.highWatermark(), log.config().compaction())
          : null;
    });
  }

  /// Has no effect in a later leader epoch, in which the offsets may hold other records.
  public void permit(PendingCompaction pending) {
    partition.update(replica -> {
      if (replica.isUsable() && replica.leaderEpoch() == pending.leaderEpoch) {
        ReplicaLinkState.of(replica).confirmedBelow =
            Math.min(pending.offset, replica.highWatermark());
        replica.updateCompactionLimit();
      }
      return this;
    });
  }

  /// Hides a mirror's records from this offset on from consumers, during this leader epoch.
  public void limitReads(int leaderEpoch, long offset) {
    partition.inspect(replica -> {
      if (replica.leaderEpoch() == leaderEpoch) {
        ReplicaLinkState state = ReplicaLinkState.of(replica);
        state.readLimit = offset;
        state.readLimitEpoch = leaderEpoch;
      }
      return this;
    });
  }

  /// For leaders and followers.
  public void leaseUntil(long nanos) {
    partition.inspect(replica -> ReplicaLinkState.of(replica).leaseEndNanos = nanos);
  }
}
