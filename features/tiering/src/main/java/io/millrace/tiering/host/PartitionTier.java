package io.millrace.tiering.host;

import io.millrace.log.LogView;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.partition.LogRewrites;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.GuardedReplica.Resignation;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The operations of tiered storage on one partition. Any thread.
///
/// A replica may be elected with an empty log although remote storage has records: after a restore,
/// or when all disks were lost. [TierPolicy] keeps it from leading before [#leadBehind], because it
/// would assign offsets a second time.
public record PartitionTier(Partition partition) {

  /// What tiered storage has learned about one replica.
  static final class State {

    /// In this leader epoch, remote storage was found to have nothing that the log lacks.
    volatile int checkedEpoch;

    /// In this leader epoch, a mirror may append.
    volatile int copyEpoch = -1;

    /// See [PartitionTier#setTakenOver].
    volatile boolean takenOver;

    static State of(GuardedReplica replica) {
      return replica.attachment(State.class, State::new);
    }
  }

  /// While another cluster has taken the remote log over, producers get a retriable error: that
  /// cluster assigns the same offsets to other records.
  public void setTakenOver(boolean takenOver) {
    partition.inspect(State::of).takenOver = takenOver;
  }

  /// Whether the replica has left this broker, for good.
  public boolean hasLeft() {
    return partition.inspect(GuardedReplica::isDeleted);
  }

  /// If all remote segments must be discarded before [#leadBehind], the offset at which the mirror
  /// diverged from its source; otherwise -1.
  public long discardPoint() {
    return partition.inspect(replica ->
        replica.policy().history().copiesUpstream()
                && replica.resignation() instanceof Resignation resignation
            ? resignation.invalidFrom()
            : -1L);
  }

  /// The leader epoch in which this replica waits for [#leadBehind], or -1.
  public int waitingEpoch() {
    return partition.inspect(GuardedReplica::delayedEpoch);
  }

  /// The leader epoch in which this mirror waits for [#allowCopy], or -1.
  public int delayedCopyEpoch() {
    return partition.inspect(replica ->
        replica.isLeader()
                && replica.isUsable()
                && replica.policy().history().copiesUpstream()
                && replica.policy().remote().delaysCopy(replica)
            ? replica.leaderEpoch()
            : -1);
  }

  public void allowCopy(int leaderEpoch) {
    partition.inspect(State::of).copyEpoch = leaderEpoch;
  }

  /// Lets the replica lead. Blocks for the disk if there is a prefix.
  ///
  /// @param stored what remote storage has, null for nothing
  public void leadBehind(@Nullable LogPrefix stored, int leaderEpoch) {
    partition.rewrites().lead(leaderEpoch, replica -> planPrefix(replica, stored));
  }

  private static LogRewrites.@Nullable Restart planPrefix(
      GuardedReplica replica, @Nullable LogPrefix stored) {
    State state = State.of(replica);
    int leaderEpoch = replica.leaderEpoch();
    boolean mirror = replica.policy().history().copiesUpstream();
    LogPrefix prefix =
        stored == null
            ? null
            : stored.forLog(replica.log().logStartOffset(), replica.log().logEndOffset());
    if (prefix == null) {
      state.checkedEpoch = leaderEpoch;
      return null;
    }
    // The markers of open transactions were lost with the disks. A mirror copies them again.
    return new LogRewrites.Restart(prefix, !mirror, () -> state.checkedEpoch = leaderEpoch);
  }

  /// Has the offsets just before the local start copied from another replica. Blocks.
  ///
  /// @param localStart nothing happens if the log's local start has changed
  public void regainLocal(long from, long localStart) {
    update(replica -> {
      LogView log = replica.log();
      try {
        if (log.localStartOffset() == localStart && log.logStartOffset() <= from) {
          replica.tierable().extendLocalTo(from);
          replica.repairCorruption();
        }
      } catch (IOException e) {
        replica.failDisk(e);
      }
    });
  }

  /// Data has arrived from remote storage, so waiting fetches read again.
  public void wakeReaders() {
    update(_ -> {});
  }

  private void update(Consumer<GuardedReplica> step) {
    partition.update(replica -> {
      if (replica.isUsable()) {
        step.accept(replica);
        replica.wakeReaders();
      }
      return this;
    });
  }
}
