package io.millrace.replication.partition;

import io.millrace.log.OpenTransactions;
import io.millrace.log.StartReason;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.LeaderState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Where a partition meets tiered storage. Any thread.
///
/// A replica may be elected with an empty log although remote storage has records: after a restore,
/// or when all disks were lost. Such a replica does not lead before [#leadBehind] is called. It
/// would give offsets out a second time.
public final class PartitionTier {

  private final Partition partition;
  private final Replica replica;
  private final Following following;

  /// In this leader epoch remote storage was found to have nothing that the log lacks. Under the
  /// guard.
  private int checkedEpoch;

  /// See [#discardPoint]. Under the guard.
  private long discardPoint = -1;

  PartitionTier(Partition partition, Replica replica, Following following) {
    this.partition = partition;
    this.replica = replica;
    this.following = following;
  }

  /// Null where the topic is not tiered, or this broker has no store.
  public @Nullable RemoteLog remote() {
    synchronized (replica) {
      return replica.log.config().tier().enabled() ? replica.host.remoteLog(partition) : null;
    }
  }

  /// See [RemoteLog#unreadableAt]. Null for a local offset.
  public RemoteLog.@Nullable Range unreadableAt(long offset) {
    synchronized (replica) {
      long localStart = replica.log.localStartOffset();
      return offset >= replica.log.logStartOffset()
              && offset < localStart
              && remote() instanceof RemoteLog remote
          ? remote.unreadableAt(offset, localStart)
          : null;
    }
  }

  /// While another cluster has taken the remote log over, producers get a retriable error: that
  /// cluster assigns the same offsets to other records.
  public void setTakenOver(boolean takenOver) {
    replica.takenOver = takenOver;
  }

  /// Whether the replica has left this broker, for good.
  public boolean hasLeft() {
    synchronized (replica) {
      return replica.deleted;
    }
  }

  /// Whether a replica that is elected has to wait for [#leadBehind]. Under the guard.
  boolean mustCheck() {
    return replica.state.leaderEpoch() > checkedEpoch
        && remote() != null
        && replica.log.tierable().mayNeedPrefix();
  }

  /// A truncated mirror must not get its records back from remote storage. Under the guard.
  void skipCheck(int leaderEpoch) {
    checkedEpoch = leaderEpoch;
  }

  /// A compacted mirror is copied again, so its remote segments are outdated. Under the guard.
  void requireDiscard(long divergence) {
    discardPoint = divergence;
  }

  /// Remote segments may be valid again once any replica has led. Under the guard.
  void cancelDiscard() {
    discardPoint = -1;
  }

  /// If all remote segments must be discarded before [#leadBehind], the offset at which the mirror
  /// diverged from its source; otherwise -1.
  public long discardPoint() {
    synchronized (replica) {
      return replica.isMirror() ? discardPoint : -1;
    }
  }

  /// The leader epoch in which this replica waits for [#leadBehind]; -1 where it does not.
  public int waitingEpoch() {
    synchronized (replica) {
      boolean elected =
          replica.state.leader() == replica.brokerId
              && !replica.stopped
              && !replica.hasResigned()
              && !partition.comparison().isWaiting();
      return elected && replica.isUsable() && !replica.isLeading()
          ? replica.state.leaderEpoch()
          : -1;
    }
  }

  /// Lets the replica lead. Blocks for the disk where there is a prefix.
  ///
  /// @param stored what remote storage has, null for nothing
  public void leadBehind(@Nullable LogPrefix stored, int leaderEpoch) {
    LeaderState state;
    LogPrefix prefix;
    boolean mirror;
    synchronized (replica) {
      if (waitingEpoch() != leaderEpoch) {
        return;
      }
      state = replica.state;
      mirror = replica.isMirror();
      prefix =
          stored == null
              ? null
              : stored.forLog(replica.log.logStartOffset(), replica.log.logEndOffset());
      if (prefix == null) {
        checkedEpoch = leaderEpoch;
      } else {
        replica.cutting = true;
      }
    }
    if (prefix != null) {
      following.rewrite(
          prefix.endOffset(),
          () -> {
            replica.log.removal().restartAfter(prefix);
            if (!mirror) {
              // Their markers were lost with the disks.
              OpenTransactions.abort(replica.log, leaderEpoch);
            }
            synchronized (replica) {
              checkedEpoch = leaderEpoch;
            }
          });
    }
    partition.apply(state);
  }

  /// Raises the log start, as far as records are committed, and has it written down.
  public void raiseStart(long offset, StartReason reason) {
    tellReaders(() -> {
      long start = Math.min(offset, replica.highWatermark());
      // The caller has decided without the guard.
      if (reason.permits(replica.log, start)) {
        replica.log.removal().raiseStart(start, replica.highWatermark(), reason);
      }
      if (!replica.isLogStartDurable()) {
        replica.effects.storeLogStart();
      }
    });
  }

  /// Has the offsets just before the local start copied from another replica. Blocks.
  ///
  /// @param localStart nothing happens if the log's local start has changed
  public void regainLocal(long from, long localStart) {
    tellReaders(() -> {
      try {
        if (replica.log.localStartOffset() == localStart && replica.log.logStartOffset() <= from) {
          replica.log.head().extendLocalTo(from);
          replica.effects.repair(replica.log.corruption());
        }
      } catch (IOException e) {
        replica.effects.failDisk(e);
      }
    });
  }

  /// Something has arrived from remote storage: those who wait for it ask again.
  public void wakeReaders() {
    tellReaders(() -> {});
  }

  private void tellReaders(Runnable step) {
    Effects effects;
    synchronized (replica) {
      if (!replica.isUsable()) {
        return;
      }
      effects = replica.begin();
      step.run();
      replica.progress++;
      effects.end(replica);
    }
    effects.run(partition, replica);
  }
}
