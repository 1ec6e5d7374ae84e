package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.RecordRemoval;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.hosted.LogOwner;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.state.LeaderState;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates or restarts a partition's log. Each operation is decided under the guard, and then
/// blocks for the disk without it, in the state [Lifecycle.Rewriting]. So it belongs on a worker.
public final class LogRewrites {

  private static final Logger LOG = LoggerFactory.getLogger(LogRewrites.class);

  /// A change after which the log ends at `endOffset` or later.
  public record Rewrite(long endOffset, LogOwner.LogStep change) {}

  private final Partition partition;
  private final Replica replica;
  private final RoleTransitions transitions;

  LogRewrites(Partition partition, Replica replica, RoleTransitions transitions) {
    this.partition = partition;
    this.replica = replica;
    this.transitions = transitions;
  }

  /// Truncates a follower's log, on evidence from the leader of `leaderEpoch`.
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
      replica.beginRewrite();
      replica.lowerHighWatermark(target);
      ReplicaInvariants.afterStep(replica);
    }
    rewrite(target, () -> cutAt(saved, point, leaderEpoch));
  }

  private @Nullable FollowerReplica followerAt(int leaderEpoch, CutPoint point) {
    FollowerReplica follower = replica.follower(leaderEpoch);
    return follower != null && point.isAbout(follower.fetchOffset(), follower.fetchEpoch())
        ? follower
        : null;
  }

  /// The first offset at which this log differs from an upstream log that reports this diverging
  /// epoch. Does not block.
  public long divergence(EpochEnd upstreamEnd) {
    synchronized (replica) {
      return new FollowerReplica(replica).divergence(upstreamEnd);
    }
  }

  /// Truncates the log of a leader that copies an upstream log, unless its leader epoch or its log
  /// end has changed. It stops leading until the next leader epoch, in which followers and
  /// consumers detect the truncation as after an unclean election.
  public void cutAsLeader(int leaderEpoch, CutPoint point) {
    Truncation saved = saveCommitted(() -> upstreamFollowerAt(leaderEpoch, point), point);
    if (saved == null) {
      return;
    }
    Effects effects;
    long target;
    synchronized (replica) {
      FollowerReplica follower = upstreamFollowerAt(leaderEpoch, point);
      if (follower == null || !saved.isCurrent(follower, point)) {
        return;
      }
      target = follower.decideCut(point);
      effects = replica.begin();
      replica.resign(
          replica.history().invalidatesRemoteSegments(replica.view(), target)
              ? point.target(follower)
              : -1);
      replica.beginRewrite();
      replica.lowerHighWatermark(target);
      effects.end(replica);
    }
    effects.run(partition, replica);
    rewrite(target, () -> cutAt(saved, point, leaderEpoch));
  }

  private @Nullable FollowerReplica upstreamFollowerAt(int leaderEpoch, CutPoint point) {
    return replica.view().isCopyingAt(leaderEpoch, point.asked())
        ? new FollowerReplica(replica)
        : null;
  }

  /// Lets a replica lead that its policy has delayed in this epoch.
  ///
  /// @param plan runs under the guard; returns null if the log stays as it is
  public void lead(int leaderEpoch, Function<GuardedReplica, @Nullable Rewrite> plan) {
    LeaderState state;
    Rewrite planned;
    synchronized (replica) {
      if (replica.view().delayedEpoch() != leaderEpoch) {
        return;
      }
      state = replica.state();
      planned = plan.apply(replica.view());
      if (planned != null) {
        replica.beginRewrite();
      }
    }
    if (planned != null) {
      rewrite(planned.endOffset(), () -> planned.change().run(replica.log()));
    }
    partition.apply(state);
  }

  /// Has the host save the committed records that a truncation would remove.
  ///
  /// @param role evaluated under the guard; null if the truncation is obsolete
  /// @return null if the log must keep its records
  private @Nullable Truncation saveCommitted(
      Supplier<@Nullable FollowerReplica> role, CutPoint point) {
    Truncation truncation;
    synchronized (replica) {
      FollowerReplica follower = role.get();
      if (follower == null) {
        return null;
      }
      truncation = new Truncation(follower, point);
    }
    try {
      if (truncation.removal.reason().needsSave()) {
        replica.host().saveTail(partition, truncation.target, truncation.removal.reason());
      }
      return truncation;
    } catch (IOException e) {
      replica.host().onDiskFailure(partition, e);
      return null;
    }
  }

  /// A truncation as it was decided under the guard.
  private final class Truncation {
    final PartitionLog log = replica.log();
    final long target;
    final RecordRemoval.Truncation removal;

    Truncation(FollowerReplica follower, CutPoint point) {
      target = follower.target(point);
      removal = follower.truncation(point, target);
    }

    /// Whether the decision still holds. Under the guard.
    boolean isCurrent(FollowerReplica follower, CutPoint point) {
      return log == replica.log()
          && target == follower.target(point)
          && removal.reason() == follower.truncation(point, target).reason();
    }
  }

  private void cutAt(Truncation saved, CutPoint point, int leaderEpoch) throws IOException {
    point.cut(replica.log(), saved.target, leaderEpoch, saved.removal);
  }

  /// Changes the log without the guard, and ends the rewrite that the caller has begun.
  void rewrite(long target, LogDirectories.DiskStep change) {
    IOException failure = null;
    boolean damaged = false;
    partition.awaitSteps();
    long formerStart = partition.logStartOffset();
    try {
      replica.host().maintain(partition, change);
    } catch (DamagedBatchException e) {
      // The leader's next response asks for the truncation again; by then it may be repaired.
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
      replica.markProgress();
      if (failure == null && replica.lifecycle().hasLog()) {
        adoptOffsets(formerStart);
      }
      replica.endRewrite();
      next = transitions.takePostponed();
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

  private void adoptOffsets(long formerStart) {
    PartitionLog log = replica.log();
    replica.lowerHighWatermark(log.logEndOffset());
    replica.raiseHighWatermark(log.localStartOffset());
    // The producer state may have been rebuilt.
    log.producers().onHighWatermark(replica.highWatermark());
    if (log.logStartOffset() < formerStart) {
      // After a restart, the checkpointed offset would delete the new records below it.
      replica.forgetStoredLogStart();
      replica.effects().storeLogStart();
    }
  }
}
