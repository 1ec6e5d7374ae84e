package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.OpenTransactions;
import io.millrace.log.PartitionLog;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Receipt;
import io.millrace.log.history.Role;
import io.millrace.log.history.TruncationDriver;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.state.LeaderState;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates or restarts a partition's log. Each operation is decided under the guard, and then
/// blocks for the disk without it, in the state [Lifecycle#REWRITING]. So it belongs on a worker.
public final class LogRewrites {

  private static final Logger LOG = LoggerFactory.getLogger(LogRewrites.class);

  /// Empties the log, so that it continues after records in remote storage.
  ///
  /// @param onRestarted runs without the guard, before the replica leads
  public record Restart(LogPrefix prefix, boolean abortsTransactions, Runnable onRestarted) {}

  private final Guard guard;
  private final Replica replica;

  LogRewrites(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Truncates a follower's log, on evidence from the leader of `leaderEpoch`.
  public void cut(int leaderEpoch, CutPoint point) {
    cutIf(
        leaderEpoch,
        point,
        () ->
            replica.follower(leaderEpoch) instanceof FollowerReplica it
                && point.isAbout(it.fetchOffset(), it.fetchEpoch()));
  }

  /// Truncates the log of a leader that copies an upstream log, unless its leader epoch or its log
  /// end has changed. It stops leading until the next leader epoch, in which followers and
  /// consumers detect the truncation as after an unclean election.
  public void cutAsLeader(int leaderEpoch, CutPoint point) {
    cutIf(leaderEpoch, point, () -> replica.view().mirrorAt(leaderEpoch, point.asked()) != null);
  }

  /// @param isCurrent whether the point still applies; evaluated under the guard
  void cutIf(int leaderEpoch, CutPoint point, BooleanSupplier isCurrent) {
    guard.inspect(_ -> new Cut(leaderEpoch, point, isCurrent)).run();
  }

  /// Under the guard.
  Decision decide(CutPoint point) {
    Facts facts =
        ReplicaFacts.of(
            replica,
            point instanceof CutPoint.Unlike ? Facts.Corruption.CORRUPT : Facts.Corruption.NONE);
    Decision decision = Policy.decide(Role.FOLLOWER, point.compare(replica.log()), facts);
    if (decision instanceof Decision.SaveThenTruncate truncation) {
      long lowered = replica.history().truncationTarget(replica.view(), point, truncation.offset());
      if (lowered < truncation.offset()) {
        return Policy.decide(Role.FOLLOWER, Comparison.Diverged.byEpochs(lowered), facts);
      }
    }
    return decision;
  }

  /// Lets a replica lead that its policy has delayed in this epoch.
  ///
  /// @param plan runs under the guard; returns null if the log stays as it is
  public void lead(int leaderEpoch, Function<GuardedReplica, @Nullable Restart> plan) {
    Optional<Restart> planned =
        guard.update(effects -> {
          if (replica.view().delayedEpoch() != leaderEpoch) {
            return Optional.empty();
          }
          Restart restart = plan.apply(replica.view());
          if (restart == null) {
            effects.apply(replica.state());
          } else {
            replica.beginRewrite();
            replica.roles().postpone(replica.state());
          }
          return Optional.ofNullable(restart);
        });
    planned.ifPresent(it -> rewrite(it.prefix().endOffset(), () -> restart(it, leaderEpoch)));
  }

  private void restart(Restart restart, int leaderEpoch) throws IOException {
    replica.log().removal().restartAfter(restart.prefix());
    if (restart.abortsTransactions()) {
      OpenTransactions.abort(replica.log(), leaderEpoch);
    }
    restart.onRestarted().run();
  }

  /// Carries out the decision on one [CutPoint]. The guard is free while records are saved, so the
  /// decision is made again afterwards.
  private final class Cut implements TruncationDriver.Saver<Boolean> {
    private final int leaderEpoch;
    private final CutPoint point;
    private final BooleanSupplier isCurrent;
    private final PartitionLog decidedLog = replica.log();
    private final Decision decision;
    private long target;
    private long committedBelow;

    /// Under the guard.
    Cut(int leaderEpoch, CutPoint point, BooleanSupplier isCurrent) {
      this.leaderEpoch = leaderEpoch;
      this.point = point;
      this.isCurrent = isCurrent;
      this.decision = isCurrent.getAsBoolean() ? decide(point) : Decision.Keep.WAIT;
    }

    void run() {
      if (decision instanceof SaveThenTruncate truncation) {
        TruncationDriver.run(truncation, this, this::apply);
      } else if (decision == Decision.Keep.COPY) {
        apply(null);
      }
    }

    @Override
    public Boolean save(SaveThenTruncate decision, Function<Saved, Boolean> then) {
      try {
        return replica.host().saveTail(replica.partition(), decision.saveFrom(), decision.reason())
                instanceof Saved saved
            && then.apply(saved);
      } catch (IOException e) {
        replica.host().onDiskFailure(replica.partition(), e);
        return false;
      }
    }

    /// @param receipt null to copy
    /// @return false if the decision no longer holds
    private boolean apply(@Nullable Receipt receipt) {
      boolean begun = guard.update(_ -> begin(receipt));
      if (begun) {
        rewrite(target, () -> cutAt(point, leaderEpoch, receipt, committedBelow));
      }
      return begun;
    }

    private boolean begin(@Nullable Receipt receipt) {
      if (!isCurrent.getAsBoolean()
          || replica.log() != decidedLog
          || (receipt != null && !receipt.isFor(decide(point)))) {
        return false;
      }
      long claimed = point.target(replica.log());
      target = receipt == null ? claimed : receipt.decision().offset();
      committedBelow =
          Math.min(
              replica.highWatermark(),
              ReplicaFacts.of(replica, Facts.Corruption.NONE).discardedFrom());
      logCut(point, target);
      if (replica.role() instanceof MirrorLeader leader) {
        leader.resign(target, claimed);
      }
      replica.beginRewrite();
      replica.lowerHighWatermark(target);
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
    long formerStart =
        guard.inspectLong(_ -> {
          replica.suspended().awaitNone();
          return replica.log().logStartOffset();
        });
    try {
      replica.host().maintain(replica.partition(), change);
      guard.run(_ -> endRewrite(formerStart));
    } catch (DamagedBatchException e) {
      // The leader's next response asks for the truncation again; by then it may be repaired.
      LOG.warn(
          "{}: truncation is postponed until the log is repaired: {}", replica, e.getMessage());
      guard.run(effects -> {
        endRewrite(formerStart);
        effects.suspect(target);
      });
    } catch (IOException e) {
      guard.run(effects -> {
        if (e instanceof ShortageException && replica.lifecycle().hasLog()) {
          // The log may have been emptied before the space ran out.
          adoptOffsets(formerStart);
        }
        replica.endRewrite();
        effects.failDisk(e);
        LeaderState next = replica.roles().takePostponed();
        // After a shortage the directory stays online, and this metadata is not sent again.
        effects.apply(e instanceof ShortageException ? next : null);
      });
    }
  }

  private void endRewrite(long formerStart) {
    if (replica.lifecycle().hasLog()) {
      adoptOffsets(formerStart);
    }
    replica.endRewrite();
    if (replica.roles().takePostponed() instanceof LeaderState next) {
      guard.effects().apply(next);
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
      replica.logStart().forgetStored();
      guard.effects().storeLogStart();
    }
  }

  private void logCut(CutPoint point, long target) {
    long end = replica.log().logEndOffset();
    if (target < replica.highWatermark()) {
      LOG.warn(
          "{}: truncated from {} to {}, below the high watermark {}, by {}",
          replica,
          end,
          target,
          replica.highWatermark(),
          point);
    } else if (target >= end) {
      LOG.info("{}: {}", replica, point);
    } else {
      LOG.warn(
          "{}: truncated from {} to {} by {}, which discards {} uncommitted records of a former leader",
          replica,
          end,
          target,
          point,
          end - target);
    }
  }
}
