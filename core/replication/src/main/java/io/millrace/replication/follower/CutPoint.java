package io.millrace.replication.follower;

import io.millrace.log.PartitionLog;
import io.millrace.log.RecordRemoval;
import io.millrace.log.RepairOutcome;
import io.millrace.log.StartReason;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.tier.LogPrefix;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Why a follower's log has to be cut, with the evidence. What a leader says is about the log that
/// was described to it, which ended at `asked`, after a record of `askedEpoch`; once the log has
/// another end, it says nothing.
///
/// Methods and not switches over the kinds: clients wait for the first cut of a process that has
/// just started, and the JVM makes a class for every such switch when it is first reached, and for
/// a record's `toString` (decision 10).
public sealed interface CutPoint {

  /// A follower's log, as far as the place of a cut depends on it. Under the partition's guard.
  interface Follower {

    /// Where the follower's log leaves the leader's, by the end that one of its epochs has there.
    long divergence(EpochEnd leaderEnd);

    /// The log's end: nothing is to be cut.
    long logEndOffset();
  }

  /// The offset from which on the leader was asked.
  long asked();

  /// Whether the evidence is about a log of which the leader was asked from this offset on, the
  /// record before being of this epoch.
  default boolean isAbout(long fetchOffset, int fetchEpoch) {
    return asked() == fetchOffset;
  }

  /// The offset to cut at, or to begin again at. Under the partition's guard.
  long target(Follower follower);

  /// Cuts. Blocks.
  ///
  /// @param target what [#target] said
  default void cut(PartitionLog log, long target, int leaderEpoch, RecordRemoval.Truncation why)
      throws IOException {
    log.removal().truncate(target, why);
  }

  private static ByteBuffer copy(ByteBuffer bytes, int at, int length) {
    return ByteBuffer.allocateDirect(length).put(0, bytes, at, length);
  }

  /// The leader says that the follower's last epoch ended differently in its log (KIP-595).
  record Diverged(long asked, int askedEpoch, EpochEnd leaderEnd) implements CutPoint {

    @Override
    public boolean isAbout(long fetchOffset, int fetchEpoch) {
      return asked == fetchOffset && askedEpoch == fetchEpoch;
    }

    @Override
    public long target(Follower follower) {
      return follower.divergence(leaderEnd);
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
    public long target(Follower follower) {
      return leaderEndOffset;
    }
  }

  /// The leader's log begins behind the follower's end: nothing here is of use. Or behind what is
  /// corrupt here, which is then deleted.
  record LeaderStartsAbove(long asked, long leaderStartOffset) implements CutPoint {

    @Override
    public long target(Follower follower) {
      return Math.max(leaderStartOffset, follower.logEndOffset());
    }

    @Override
    public void cut(PartitionLog log, long target, int leaderEpoch, RecordRemoval.Truncation why)
        throws IOException {
      if (leaderStartOffset <= log.logEndOffset()) {
        log.removal().raiseStart(leaderStartOffset, leaderStartOffset, StartReason.REPLICATED);
      } else {
        log.removal().restartAt(target);
      }
    }
  }

  /// The leader has what the follower asks for only in remote storage: the log begins again behind
  /// a remote segment.
  record MovedToRemote(long asked, LogPrefix prefix) implements CutPoint {
    @Override
    public long target(Follower follower) {
      return prefix.endOffset();
    }

    @Override
    public void cut(PartitionLog log, long target, int leaderEpoch, RecordRemoval.Truncation why)
        throws IOException {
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
      return new Within(asked, copy(bytes, fetched.recordsAt, size));
    }

    @Override
    public long target(Follower follower) {
      return asked;
    }

    @Override
    public void cut(PartitionLog log, long target, int leaderEpoch, RecordRemoval.Truncation why)
        throws IOException {
      switch (log.beginWithin(batch, leaderEpoch)) {
        case AppendOutcome.Failed failed -> throw failed.cause();
        // The next fetch asks from wherever the log ends now.
        case AppendOutcome.Appended _, AppendOutcome.Duplicate _, AppendOutcome.Refused _ -> {}
      }
    }

    @Override
    public String toString() {
      return "Within[asked=%d, batch of %d bytes at %d]"
          .formatted(asked, batch.limit(), BatchHeader.baseOffset(batch, 0));
    }
  }

  /// What the start has found corrupt is something else in the leader's log.
  record Unlike(long asked) implements CutPoint {

    @Override
    public long target(Follower follower) {
      return asked;
    }
  }

  /// Nothing is cut: what the start has found corrupt is written again, with what the leader has
  /// there, and is durable before this follower asks for more.
  ///
  /// @param batches whole ones first, a copy
  record Refill(long asked, ByteBuffer batches) implements CutPoint {

    public static Refill of(long asked, FetchedPartition fetched, ByteBuffer bytes) {
      return new Refill(asked, copy(bytes, fetched.recordsAt, fetched.recordsLength));
    }

    @Override
    public long target(Follower follower) {
      return follower.logEndOffset();
    }

    @Override
    public void cut(PartitionLog log, long target, int leaderEpoch, RecordRemoval.Truncation why)
        throws IOException {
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
