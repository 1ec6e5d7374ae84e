package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.RecordRemoval;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.hosted.Impairment;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.RangeFit;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.state.LeaderState;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a [io.millrace.replication.fetcher.ReplicaFetcher] does with a partition that follows: asks
/// where to go on, hands over what it fetched, has the log cut.
///
/// Every call names the leader epoch that it belongs to, so that an answer which is overtaken by
/// the metadata has no effect: nobody has to wait for a fetcher to stop.
final class Following implements AppendOutcome.Cases<Effects, FetchedOutcome> {

  private static final Logger LOG = LoggerFactory.getLogger(Following.class);

  private final Partition partition;
  private final Replica replica;

  /// The metadata that came while the log was being cut. Under the guard.
  private @Nullable LeaderState postponed;

  Following(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  /// Keeps metadata back while the log is being cut. Under the guard.
  ///
  /// @return whether it is kept back
  boolean postpones(LeaderState next) {
    boolean busy = replica.cutting || replica.suspendedSteps > 0;
    if (busy && (postponed == null || postponed.partitionEpoch() <= next.partitionEpoch())) {
      postponed = next;
    }
    return busy;
  }

  void resume() {
    LeaderState next;
    synchronized (replica) {
      replica.progress++;
      next = postponed;
      postponed = null;
    }
    replica.watchers.signal();
    if (next != null) {
      partition.apply(next);
    }
  }

  FollowerPosition.Readiness position(int leaderEpoch, FollowerPosition into) {
    synchronized (replica) {
      into.progress = replica.progress;
      if (replica.stopped || leaderEpoch < replica.state.leaderEpoch()) {
        return FollowerPosition.Readiness.GONE;
      }
      if (replica.cutting
          || replica.suspendedSteps > 0
          || leaderEpoch > replica.state.leaderEpoch()) {
        return FollowerPosition.Readiness.LATER;
      }
      FollowerReplica follower = replica.follower(leaderEpoch);
      if (follower == null) {
        return FollowerPosition.Readiness.GONE;
      }
      FollowerPosition.Readiness readiness = follower.position(into);
      into.paused = false;
      if (partition.hosted().directory().isImpaired()) {
        into.paused = mustPause(partition.hosted().directory(), into.inSync);
        into.logStartOffset = ImpairedFetch.mark(into.logStartOffset);
      }
      // The fetcher's other partitions would wait for this sync too.
      return readiness == FollowerPosition.Readiness.SYNCING
              && partition.hosted().directory().has(Impairment.STALLED)
          ? FollowerPosition.Readiness.LATER
          : readiness;
    }
  }

  /// A slow replica never pauses. A hanging or nearly full one does if the ISR survives a failure
  /// without it, and an exhausted one if the other replicas can take writes.
  private boolean mustPause(LogDirectory directory, boolean inSync) {
    if (directory.has(Impairment.EXHAUSTED)) {
      int others = replica.state.isr().length - (inSync ? 1 : 0);
      return others >= replica.effectiveMinInSyncReplicas() && !replica.underMinInSync();
    }
    return (directory.has(Impairment.STALLED) || directory.has(Impairment.FULL))
        && !inSync
        && !replica.needsReplicas();
  }

  FetchedOutcome onFetched(
      int leaderEpoch, long fetchOffset, FetchedPartition fetched, ByteBuffer bytes) {
    partition.head().onFetchResponse(leaderEpoch, fetched.logStartOffset);
    Effects effects;
    FetchedOutcome outcome;
    synchronized (replica) {
      FollowerReplica follower = replica.follower(leaderEpoch);
      if (follower == null || follower.fetchOffset() != fetchOffset) {
        return FetchedOutcome.STALE;
      }
      if (fetched.recordsLength > 0 && partition.disk().isBlocked()) {
        return FetchedOutcome.REFUSED;
      }
      if (follower.mustCopyAgain(fetched, bytes)) {
        return FetchedOutcome.COPY_AGAIN;
      }
      effects = replica.begin();
      outcome = fetched.recordsLength == 0 ? FetchedOutcome.TAKEN : take(follower, fetched, bytes);
      // On a full disk, retention needs the leader's log start offset to free space.
      if (outcome == FetchedOutcome.TAKEN
          || (replica.log.shortage() != null && replica.log.firstDamage() == null)) {
        follower.follow(fetched);
        if (replica.state.isInSync(replica.brokerId) && follower.lag() == 0) {
          partition.comparison().confirm();
        }
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
    return outcome;
  }

  private FetchedOutcome take(
      FollowerReplica follower, FetchedPartition fetched, ByteBuffer bytes) {
    CorruptRange corrupt = replica.log.firstDamage();
    if (corrupt != null) {
      RangeFit fit =
          replica.log.repairs().fit(corrupt, bytes, fetched.recordsAt, fetched.recordsLength);
      if (fit.fits()) {
        return FetchedOutcome.REFILLS;
      }
      if (replica.log.inventory().isIncomplete(corrupt.segmentOffset())
          && replica.state.isEligible(replica.brokerId)) {
        // The size of a lost file may be unknown. An eligible replica keeps its later records, and
        // waits for the repair.
        return FetchedOutcome.REFUSED;
      }
      LOG.warn("{}: {} differs from the leader's data: {}", replica, corrupt, fit.misfit());
      return fit.sound() ? FetchedOutcome.UNLIKE : FetchedOutcome.REFUSED;
    }
    replica.traffic.replicationBytesIn += fetched.recordsLength;
    replica.appender = fetched.worker;
    AppendOutcome appended = follower.append(fetched, bytes);
    replica.appender = null;
    FetchedOutcome outcome = appended.match(this, replica.effects);
    if (outcome != FetchedOutcome.REFUSED) {
      return outcome;
    }
    if (replica.log.isSpannedBy(bytes, fetched.recordsAt, fetched.recordsLength)) {
      return FetchedOutcome.SPANS_START;
    }
    LOG.warn("{}: fetched records are refused: {}", replica, appended);
    return outcome;
  }

  @Override
  public FetchedOutcome onAppended(AppendOutcome.Appended appended, Effects effects) {
    if (appended.lastOffset() >= appended.firstOffset()) {
      replica.progress++;
    }
    if (appended.flushDue()) {
      effects.flush();
    }
    return FetchedOutcome.TAKEN;
  }

  /// Only a leader looks for repeated batches.
  @Override
  public FetchedOutcome onDuplicate(AppendOutcome.Duplicate duplicate, Effects effects) {
    return FetchedOutcome.REFUSED;
  }

  @Override
  public FetchedOutcome onRefused(AppendOutcome.Refused refused, Effects effects) {
    return FetchedOutcome.REFUSED;
  }

  @Override
  public FetchedOutcome onFailed(AppendOutcome.Failed failed, Effects effects) {
    effects.failDisk(failed.cause());
    return FetchedOutcome.FAILED;
  }

  /// Puts the committed records that a truncation would remove into the trash.
  ///
  /// @param role evaluated under the guard; null if the truncation is obsolete
  /// @return null if the log must keep its records
  @Nullable Truncation saveCommitted(Supplier<@Nullable FollowerReplica> role, CutPoint point) {
    Truncation truncation;
    synchronized (replica) {
      FollowerReplica follower = role.get();
      if (follower == null) {
        return null;
      }
      truncation = new Truncation(follower, point);
    }
    try {
      if (truncation.removal.reason().needsTrash()) {
        replica.host.saveTail(partition, truncation.target, truncation.removal.reason());
      }
      return truncation;
    } catch (IOException e) {
      replica.host.onDiskFailure(partition, e);
      return null;
    }
  }

  /// A truncation as it was decided under the guard.
  final class Truncation {
    final PartitionLog log = replica.log;
    final long target;
    final RecordRemoval.Truncation removal;

    Truncation(FollowerReplica follower, CutPoint point) {
      target = follower.target(point);
      removal = follower.truncation(point, target);
    }

    /// Whether the decision still holds. Under the guard.
    boolean isCurrent(FollowerReplica follower, CutPoint point) {
      return log == replica.log
          && target == follower.target(point)
          && removal.reason() == follower.truncation(point, target).reason();
    }
  }

  private @Nullable FollowerReplica followerAt(int leaderEpoch, CutPoint point) {
    FollowerReplica follower = replica.follower(leaderEpoch);
    return follower == null
            || replica.stopped
            || !point.isAbout(follower.fetchOffset(), follower.fetchEpoch())
        ? null
        : follower;
  }

  void cut(int leaderEpoch, CutPoint point) {
    Truncation saved = saveCommitted(() -> followerAt(leaderEpoch, point), point);
    if (saved == null) {
      return;
    }
    long target;
    synchronized (replica) {
      FollowerReplica follower = followerAt(leaderEpoch, point);
      if (follower == null || !saved.isCurrent(follower, point)) {
        return;
      }
      target = follower.decideCut(point);
      replica.cutting = true;
      replica.lowerHighWatermark(target);
    }
    rewrite(target, () -> cutAt(saved, point, leaderEpoch));
  }

  /// Changes the log without the guard, and ends [Replica#cutting], which the caller has begun.
  void rewrite(long target, LogDirectories.DiskStep change) {
    IOException failure = null;
    boolean damaged = false;
    partition.awaitSteps();
    long formerStart = partition.logStartOffset();
    try {
      replica.host.maintain(partition, change);
    } catch (DamagedBatchException e) {
      // The leader's next answer asks for the cut again; by then it may be repaired.
      LOG.warn(
          "{}: truncation is postponed until the log is repaired: {}", replica, e.getMessage());
      damaged = true;
    } catch (IOException e) {
      failure = e;
    }
    LeaderState next;
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.progress++;
      if (failure == null && !replica.deleted && !replica.offline) {
        replica.lowerHighWatermark(replica.log.logEndOffset());
        replica.raiseHighWatermark(replica.log.localStartOffset());
        // Producers may have been made anew.
        replica.log.producers().onHighWatermark(replica.highWatermark());
        if (replica.log.logStartOffset() < formerStart) {
          // After a restart, the checkpointed offset would delete the new records below it.
          replica.forgetStoredLogStart();
          effects.storeLogStart();
        }
      }
      replica.cutting = false;
      next = postponed;
      postponed = null;
      if (damaged) {
        effects.suspect(target);
      }
      if (failure != null) {
        effects.failDisk(failure);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
    // After a shortage the directory stays online, and this metadata is not sent again.
    if (next != null && (failure == null || failure instanceof ShortageException)) {
      partition.apply(next);
    }
  }

  void cutAt(Truncation saved, CutPoint point, int leaderEpoch) throws IOException {
    point.cut(replica.log, saved.target, leaderEpoch, saved.removal);
  }
}
