package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.PartitionLog;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.Receipt;
import io.millrace.log.history.TruncationDriver;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.hosted.LogOwner;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.state.LeaderState;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.util.function.BooleanSupplier;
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
    Supplier<@Nullable FollowerReplica> follower =
        () ->
            replica.follower(leaderEpoch) instanceof FollowerReplica it
                    && point.isAbout(it.fetchOffset(), it.fetchEpoch())
                ? it
                : null;
    new Cut(leaderEpoch, point, follower).run();
  }

  /// Truncates the log of an elected replica that does not lead yet, on evidence from a follower.
  ///
  /// @param permitted evaluated under the guard
  void cutAsElected(int leaderEpoch, CutPoint point, BooleanSupplier permitted) {
    new Cut(leaderEpoch, point, () -> asFollowerIf(permitted.getAsBoolean())).run();
  }

  /// Truncates the log of a leader that copies an upstream log, unless its leader epoch or its log
  /// end has changed. It stops leading until the next leader epoch, in which followers and
  /// consumers detect the truncation as after an unclean election.
  public void cutAsLeader(int leaderEpoch, CutPoint point) {
    new Cut(
            leaderEpoch,
            point,
            () -> asFollowerIf(replica.view().isCopyingAt(leaderEpoch, point.asked())))
        .run();
  }

  private @Nullable FollowerReplica asFollowerIf(boolean permitted) {
    return permitted ? new FollowerReplica(replica) : null;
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

  /// Carries out the decision on one [CutPoint]. The guard is free while records are saved, so the
  /// decision is made again afterwards.
  private final class Cut implements TruncationDriver.Saver<Boolean> {
    private final int leaderEpoch;
    private final CutPoint point;

    /// Returns null if the point is obsolete. Under the guard.
    private final Supplier<@Nullable FollowerReplica> currentFollower;

    private @Nullable PartitionLog decidedLog;

    Cut(int leaderEpoch, CutPoint point, Supplier<@Nullable FollowerReplica> currentFollower) {
      this.leaderEpoch = leaderEpoch;
      this.point = point;
      this.currentFollower = currentFollower;
    }

    void run() {
      Decision decision;
      synchronized (replica) {
        decidedLog = replica.log();
        decision =
            currentFollower.get() instanceof FollowerReplica it
                ? it.decide(point)
                : Decision.Keep.WAIT;
      }
      if (decision instanceof SaveThenTruncate truncation) {
        TruncationDriver.run(truncation, this, this::apply);
      } else if (decision == Decision.Keep.COPY) {
        apply(null);
      }
    }

    @Override
    public Boolean save(SaveThenTruncate decision, Function<Saved, Boolean> then) {
      try {
        return replica.host().saveTail(partition, decision.saveFrom(), decision.reason())
                instanceof Saved saved
            && then.apply(saved);
      } catch (IOException e) {
        replica.host().onDiskFailure(partition, e);
        return false;
      }
    }

    /// @param receipt null to copy
    /// @return false if the decision no longer holds
    private boolean apply(@Nullable Receipt receipt) {
      Effects effects;
      long target;
      long committedBelow;
      synchronized (replica) {
        FollowerReplica follower = currentFollower.get();
        if (follower == null
            || replica.log() != decidedLog
            || (receipt != null && !receipt.isFor(follower.decide(point)))) {
          return false;
        }
        long claimed = point.target(replica.log());
        target = receipt == null ? claimed : receipt.decision().offset();
        committedBelow =
            Math.min(replica.highWatermark(), replica.history().discardedFrom(replica.view()));
        follower.logCut(point, target);
        effects = replica.begin();
        if (replica.isLeading()) {
          replica.resign(
              replica.history().invalidatesRemoteSegments(replica.view(), target) ? claimed : -1);
        }
        replica.beginRewrite();
        replica.lowerHighWatermark(target);
        effects.end(replica);
      }
      effects.run(partition, replica);
      rewrite(target, () -> cutAt(point, leaderEpoch, receipt, committedBelow));
      return true;
    }
  }

  private void cutAt(
      CutPoint point, int leaderEpoch, @Nullable Receipt receipt, long committedBelow)
      throws IOException {
    if (receipt == null) {
      point.copy(replica.log(), leaderEpoch);
    } else {
      replica.log().removal().truncate(receipt, committedBelow);
    }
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
