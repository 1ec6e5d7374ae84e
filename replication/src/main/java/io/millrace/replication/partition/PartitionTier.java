package io.millrace.replication.partition;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.LeaderState;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a partition meets tiered storage. Any thread.
///
/// A replica may be elected with an empty log although remote storage has records: after a restore,
/// or when all disks were lost. Such a replica does not lead before [#leadBehind] is called. It
/// would give offsets out a second time.
public final class PartitionTier {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionTier.class);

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
            replica.log.tierable().beginBehind(prefix);
            if (!mirror) {
              abortOpenTransactions(leaderEpoch);
            }
            synchronized (replica) {
              checkedEpoch = leaderEpoch;
            }
          });
    }
    partition.apply(state);
  }

  /// Their markers were lost with the disks, and no coordinator would ever end them.
  private void abortOpenTransactions(int leaderEpoch) throws IOException {
    for (ActiveProducer producer : replica.log.producers().activeProducers()) {
      if (producer.currentTxnStartOffset() < 0) {
        continue;
      }
      ByteBuffer marker =
          MemoryRecords.withEndTransactionMarker(
                  producer.lastTimestampMs(),
                  producer.producerId(),
                  producer.producerEpoch(),
                  new EndTransactionMarker(ControlRecordType.ABORT, producer.coordinatorEpoch()))
              .buffer();
      AppendOutcome outcome =
          replica.log.appendAsLeader(
              marker,
              0,
              marker.limit(),
              leaderEpoch,
              AppendOrigin.COORDINATOR,
              ApiKeys.PRODUCE.latestVersion());
      switch (outcome) {
        case AppendOutcome.Appended _, AppendOutcome.Duplicate _ -> {}
        case AppendOutcome.Refused refused ->
            LOG.warn(
                "{}: the open transaction of producer {} cannot be aborted: {}",
                partition,
                producer.producerId(),
                refused.message());
        case AppendOutcome.Failed failed -> throw failed.cause();
      }
    }
  }

  /// Raises the log start, as far as records are committed, and has it written down.
  public void raiseStart(long offset) {
    tellReaders(() -> {
      replica.log.incrementLogStartOffset(Math.min(offset, replica.highWatermark()));
      if (!replica.isLogStartDurable()) {
        replica.effects.storeLogStart();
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
