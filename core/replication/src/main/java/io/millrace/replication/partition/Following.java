package io.millrace.replication.partition;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.history.Decision;
import io.millrace.log.history.RangeFit;
import io.millrace.log.history.Role;
import io.millrace.log.hosted.Impairment;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.follower.ImpairedFetch;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a [io.millrace.replication.fetcher.ReplicaFetcher] does with a partition that follows: asks
/// where to go on, and hands over what it fetched.
///
/// Every call names the leader epoch that it belongs to, so that an answer which is overtaken by
/// the metadata has no effect: nobody has to wait for a fetcher to stop.
public final class Following {

  private static final Logger LOG = LoggerFactory.getLogger(Following.class);

  private final Guard guard;
  private final Replica replica;
  private final HeadComparison head;
  private final PartitionCorruption corruption;
  private boolean joinDeferred;
  private boolean paused;

  Following(Replica replica, HeadComparison head, PartitionCorruption corruption) {
    this.head = head;
    this.corruption = corruption;
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Where this follower goes on fetching from the leader of `leaderEpoch`.
  public FollowerPosition.Readiness position(int leaderEpoch, FollowerPosition into) {
    synchronized (guard) {
      into.progress = replica.progress();
      if (replica.isStopped() || leaderEpoch < replica.state().leaderEpoch()) {
        return FollowerPosition.Readiness.GONE;
      }
      if (replica.isBusy() || leaderEpoch > replica.state().leaderEpoch()) {
        return FollowerPosition.Readiness.LATER;
      }
      FollowerReplica follower = replica.follower(leaderEpoch);
      if (follower == null) {
        return FollowerPosition.Readiness.GONE;
      }
      FollowerPosition.Readiness readiness = follower.position(into);
      into.paused = paused && !into.inSync;
      if (into.paused || replica.hosted().directory().isImpaired()) {
        into.paused |= mustPause(replica.hosted().directory(), into.inSync);
        into.logStartOffset = ImpairedFetch.mark(into.logStartOffset);
      } else if (joinDeferred && mayDeferJoin()) {
        into.logStartOffset = ImpairedFetch.mark(into.logStartOffset);
      }
      // The fetcher's other partitions would wait for this sync too.
      return readiness == FollowerPosition.Readiness.SYNCING
              && replica.hosted().directory().has(Impairment.STALLED)
          ? FollowerPosition.Readiness.LATER
          : readiness;
    }
  }

  /// Asks for the sync that [FollowerPosition.Readiness#SYNCING] waits for.
  public void requestSync() {
    guard.run(effects -> {
      if (replica.lifecycle().hasLog() && !replica.logStart().isDurable()) {
        effects.storeLogStart();
      }
      effects.flush();
    });
  }

  /// Whether this replica follows a leader, and is not in sync.
  public boolean isCatchingUp() {
    return guard.inspect(replica ->
        !replica.isStopped()
            && replica.state().leader() >= 0
            && !replica.state().isInSync(replica.brokerId()));
  }

  /// Whether this replica is catching up, and the partition can do without it for a few seconds.
  public boolean mayDeferJoin() {
    return guard.inspect(replica -> isCatchingUp() && !replica.needsReplicas());
  }

  /// While it is set, fetches do not ask to join the ISR. The fetcher must send the position again.
  public void setJoinDeferred(boolean deferred) {
    guard.run(_ -> joinDeferred = deferred);
  }

  /// While it is set, a replica that is not in sync fetches no records. The fetcher must send the
  /// position again.
  public void setPaused(boolean pause) {
    guard.run(_ -> paused = pause);
  }

  /// A slow replica never pauses. A hanging or nearly full one does if the ISR survives a failure
  /// without it, and an exhausted one if the other replicas can take writes.
  private boolean mustPause(LogDirectory directory, boolean inSync) {
    if (directory.has(Impairment.EXHAUSTED)) {
      int others = replica.state().isr().length - (inSync ? 1 : 0);
      return others >= replica.effectiveMinInSyncReplicas() && !replica.underMinInSync();
    }
    return (directory.has(Impairment.STALLED) || directory.has(Impairment.FULL))
        && !inSync
        && !replica.needsReplicas();
  }

  /// Takes over what the leader of `leaderEpoch` sent for a fetch from `fetchOffset` on.
  ///
  /// @param bytes lent
  public FetchedOutcome onFetched(
      int leaderEpoch, long fetchOffset, FetchedPartition fetched, ByteBuffer bytes) {
    head.onFetchResponse(leaderEpoch, fetched.logStartOffset);
    Effects effects;
    FetchedOutcome outcome;
    synchronized (guard) {
      FollowerReplica follower = replica.follower(leaderEpoch);
      if (follower == null || follower.fetchOffset() != fetchOffset) {
        return FetchedOutcome.STALE;
      }
      if (fetched.recordsLength > 0 && replica.disk().isBlocked()) {
        return FetchedOutcome.REFUSED;
      }
      if (replica.history().mustCopyAgain(replica.view(), fetchOffset, fetched, bytes)) {
        return FetchedOutcome.COPY_AGAIN;
      }
      effects = guard.begin();
      outcome = fetched.recordsLength == 0 ? FetchedOutcome.TAKEN : take(follower, fetched, bytes);
      // On a full disk, retention needs the leader's log start offset to free space.
      if (outcome == FetchedOutcome.TAKEN
          || (replica.log().shortage() != null && replica.log().firstDamage() == null)) {
        follower.follow(fetched);
        if (replica.state().isInSync(replica.brokerId()) && follower.lag() == 0) {
          replica.comparison().confirm();
        }
      }
      fetched.logEndOffset = replica.log().logEndOffset();
      fetched.acknowledgedOffset = replica.acknowledgedEnd();
      fetched.appendWaitNanos = replica.log().pace().waitNanos();
      effects.end();
    }
    effects.run();
    return outcome;
  }

  private FetchedOutcome take(
      FollowerReplica follower, FetchedPartition fetched, ByteBuffer bytes) {
    CorruptRange corrupt = replica.log().firstDamage();
    if (corrupt != null) {
      RangeFit fit =
          replica.log().repairs().fit(corrupt, bytes, fetched.recordsAt, fetched.recordsLength);
      if (fit.fits()) {
        return FetchedOutcome.REFILLS;
      }
      if (corruption.decide(Role.FOLLOWER, corrupt, fit) == Decision.Keep.WAIT) {
        LOG.debug("{}: {} waits for its repair: {}", replica, corrupt, fit.misfit());
        return FetchedOutcome.REFUSED;
      }
      LOG.warn("{}: {} differs from the leader's data: {}", replica, corrupt, fit.misfit());
      return FetchedOutcome.UNLIKE;
    }
    replica.traffic().replicationBytesIn += fetched.recordsLength;
    replica.suspended().appendOn(fetched.worker);
    AppendOutcome appended = follower.append(fetched, bytes);
    replica.suspended().appendOn(null);
    if (appended instanceof AppendOutcome.Appended batches) {
      if (batches.lastOffset() >= batches.firstOffset()) {
        replica.markProgress();
      }
      if (batches.flushDue()) {
        guard.effects().flush();
      }
      return FetchedOutcome.TAKEN;
    }
    if (appended instanceof AppendOutcome.Failed failed) {
      guard.effects().failDisk(failed.cause());
      return FetchedOutcome.FAILED;
    }
    if (replica.log().isSpannedBy(bytes, fetched.recordsAt, fetched.recordsLength)) {
      return FetchedOutcome.SPANS_START;
    }
    LOG.warn("{}: fetched records are refused: {}", replica, appended);
    return FetchedOutcome.REFUSED;
  }
}
