package io.millrace.replication.follower;

import io.millrace.log.PartitionLog;
import io.millrace.log.RepairOutcome;
import io.millrace.log.StartReason;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Histories;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.tier.LogPrefix;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A leader's response that a follower cannot simply append. It applies only while the follower's
/// fetch offset is still `asked`.
///
/// Methods and not switches over the kinds: clients wait for the first cut of a process that has
/// just started, and the JVM makes a class for every such switch when it is first reached, and for
/// a record's `toString` (decision 10).
public sealed interface CutPoint {

  /// The offset from which on the leader was asked.
  long asked();

  /// Whether the evidence is about a log of which the leader was asked from this offset on, the
  /// record before being of this epoch.
  default boolean isAbout(long fetchOffset, int fetchEpoch) {
    return asked() == fetchOffset;
  }

  /// The offset to cut at, or to begin again at. Under the partition's guard.
  default long target(PartitionLog log) {
    return asked();
  }

  /// How the follower's log relates to the leader's. Under the partition's guard.
  default Comparison compare(PartitionLog log) {
    return new Comparison.Behind(asked());
  }

  /// Changes the log if the decision is to copy from the leader. Blocks.
  default void copy(PartitionLog log, int leaderEpoch) throws IOException {}

  private static ByteBuffer copyOf(ByteBuffer bytes, int at, int length) {
    return ByteBuffer.allocateDirect(length).put(0, bytes, at, length);
  }

  /// The leader says that the follower's last epoch ended differently in its log (KIP-595). If the
  /// logs diverge even earlier, the next fetch shows it.
  record Diverged(long asked, int askedEpoch, EpochEnd leaderEnd) implements CutPoint {

    @Override
    public boolean isAbout(long fetchOffset, int fetchEpoch) {
      return asked == fetchOffset && askedEpoch == fetchEpoch;
    }

    @Override
    public long target(PartitionLog log) {
      return Histories.commonEndLimit(log.epochs(), log.logEndOffset(), leaderEnd);
    }

    @Override
    public Comparison compare(PartitionLog log) {
      return Comparison.Diverged.byEpochs(target(log));
    }

    @Override
    public String toString() {
      return "Diverged[asked="
          + asked
          + ", askedEpoch="
          + askedEpoch
          + ", the leader's epoch "
          + leaderEnd.epoch()
          + " ends at "
          + leaderEnd.endOffset()
          + "]";
    }
  }

  /// The fetch offset was out of range and the leader's log ends below the follower's.
  record LeaderEndsBelow(long asked, long leaderEndOffset) implements CutPoint {

    @Override
    public long target(PartitionLog log) {
      return leaderEndOffset;
    }

    @Override
    public Comparison compare(PartitionLog log) {
      return new Comparison.Ahead(leaderEndOffset);
    }
  }

  /// The leader's log begins behind the follower's end: nothing here is of use. Or behind what is
  /// corrupt here, which is then deleted.
  record LeaderStartsAbove(long asked, long leaderStartOffset) implements CutPoint {

    @Override
    public long target(PartitionLog log) {
      return Math.max(leaderStartOffset, log.logEndOffset());
    }

    @Override
    public Comparison compare(PartitionLog log) {
      return new Comparison.Unknown(Comparison.Reason.TRIMMED, log.logStartOffset());
    }

    @Override
    public void copy(PartitionLog log, int leaderEpoch) throws IOException {
      if (leaderStartOffset <= log.logEndOffset()) {
        log.removal().raiseStart(leaderStartOffset, leaderStartOffset, StartReason.REPLICATED);
      } else {
        log.removal().restartAt(leaderStartOffset);
      }
    }
  }

  /// The leader has what the follower asks for only in remote storage: the log begins again behind
  /// a remote segment.
  record MovedToRemote(long asked, LogPrefix prefix) implements CutPoint {
    @Override
    public long target(PartitionLog log) {
      return prefix.endOffset();
    }

    @Override
    public void copy(PartitionLog log, int leaderEpoch) throws IOException {
      log.removal().restartAfter(prefix);
    }

    @Override
    public String toString() {
      return "MovedToRemote[asked=" + asked + ", remote below " + prefix.endOffset() + "]";
    }
  }

  /// The leader's log begins in the middle of a batch (DeleteRecords), and so does this empty one:
  /// it begins again with that batch, which no log can hold a part of.
  ///
  /// @param batch whole, a copy
  record Within(long asked, ByteBuffer batch) implements CutPoint {

    /// Takes the first batch of what was fetched.
    public static Within firstOf(long asked, FetchedPartition fetched, ByteBuffer bytes) {
      int size = BatchHeader.sizeInBytes(bytes, fetched.recordsAt);
      return new Within(asked, copyOf(bytes, fetched.recordsAt, size));
    }

    @Override
    public void copy(PartitionLog log, int leaderEpoch) throws IOException {
      // After any other outcome, the next fetch asks from wherever the log ends.
      if (log.beginWithin(batch, leaderEpoch) instanceof AppendOutcome.Failed failed) {
        throw failed.cause();
      }
    }

    @Override
    public String toString() {
      return "Within[asked=%d, batch of %d bytes at %d]"
          .formatted(asked, batch.limit(), BatchHeader.baseOffset(batch, 0));
    }
  }

  /// The leader's batches do not fit the range that the start has found corrupt.
  record Unlike(long asked) implements CutPoint {

    @Override
    public Comparison compare(PartitionLog log) {
      return new Comparison.Unknown(Comparison.Reason.OTHER_SIZE, asked);
    }
  }

  /// Nothing is cut: what the start has found corrupt is written again, with what the leader has
  /// there, and is durable before this follower asks for more.
  ///
  /// @param batches whole ones first, a copy
  record Refill(long asked, ByteBuffer batches) implements CutPoint {

    public static Refill of(long asked, FetchedPartition fetched, ByteBuffer bytes) {
      return new Refill(asked, copyOf(bytes, fetched.recordsAt, fetched.recordsLength));
    }

    @Override
    public long target(PartitionLog log) {
      return log.logEndOffset();
    }

    @Override
    public void copy(PartitionLog log, int leaderEpoch) throws IOException {
      CorruptRange corrupt = log.firstDamage();
      if (corrupt != null
          && log.repairs().repair(corrupt, batches, 0, batches.limit())
              instanceof RepairOutcome.Whole whole) {
        try {
          whole.file().sync();
          log.repairs().onSynced(corrupt);
        } finally {
          whole.file().release();
        }
      }
    }

    @Override
    public String toString() {
      return "Refill[asked=%d, %d bytes]".formatted(asked, batches.limit());
    }
  }
}
