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
final class Following implements AppendOutcome.Cases<Effects, FetchedOutcome> {

  private static final Logger LOG = LoggerFactory.getLogger(Following.class);

  private final Partition partition;
  private final Replica replica;
  private boolean joinDeferred;

  Following(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  FollowerPosition.Readiness position(int leaderEpoch, FollowerPosition into) {
    synchronized (replica) {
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
      into.paused = false;
      if (partition.hosted().directory().isImpaired()) {
        into.paused = mustPause(partition.hosted().directory(), into.inSync);
        into.logStartOffset = ImpairedFetch.mark(into.logStartOffset);
      } else if (joinDeferred && mayDeferJoin()) {
        into.logStartOffset = ImpairedFetch.mark(into.logStartOffset);
      }
      // The fetcher's other partitions would wait for this sync too.
      return readiness == FollowerPosition.Readiness.SYNCING
              && partition.hosted().directory().has(Impairment.STALLED)
          ? FollowerPosition.Readiness.LATER
          : readiness;
    }
  }

  /// Under the guard.
  boolean isCatchingUp() {
    return !replica.isStopped()
        && replica.state().leader() >= 0
        && !replica.state().isInSync(replica.brokerId());
  }

  /// Only while the ISR takes writes, and keeps them if one broker, rack or region fails. Under the
  /// guard.
  boolean mayDeferJoin() {
    return isCatchingUp() && !replica.needsReplicas();
  }

  /// Under the guard.
  void setJoinDeferred(boolean deferred) {
    joinDeferred = deferred;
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
      if (replica.history().mustCopyAgain(replica.view(), fetchOffset, fetched, bytes)) {
        return FetchedOutcome.COPY_AGAIN;
      }
      effects = replica.begin();
      outcome = fetched.recordsLength == 0 ? FetchedOutcome.TAKEN : take(follower, fetched, bytes);
      // On a full disk, retention needs the leader's log start offset to free space.
      if (outcome == FetchedOutcome.TAKEN
          || (replica.log().shortage() != null && replica.log().firstDamage() == null)) {
        follower.follow(fetched);
        if (replica.state().isInSync(replica.brokerId()) && follower.lag() == 0) {
          partition.comparison().confirm();
        }
      }
      fetched.logEndOffset = replica.log().logEndOffset();
      fetched.acknowledgedOffset = replica.acknowledgedEnd();
      fetched.appendWaitNanos = replica.log().pace().waitNanos();
      effects.end(replica);
    }
    effects.run(partition, replica);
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
      if (partition.corruption().decide(Role.FOLLOWER, corrupt, fit) == Decision.Keep.WAIT) {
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
    FetchedOutcome outcome = appended.match(this, replica.effects());
    if (outcome != FetchedOutcome.REFUSED) {
      return outcome;
    }
    if (replica.log().isSpannedBy(bytes, fetched.recordsAt, fetched.recordsLength)) {
      return FetchedOutcome.SPANS_START;
    }
    LOG.warn("{}: fetched records are refused: {}", replica, appended);
    return outcome;
  }

  @Override
  public FetchedOutcome onAppended(AppendOutcome.Appended appended, Effects effects) {
    if (appended.lastOffset() >= appended.firstOffset()) {
      replica.markProgress();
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
}
