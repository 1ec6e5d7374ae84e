package io.millrace.replication.partition;

import io.millrace.directories.FutureLogs;
import io.millrace.log.FlushTicket;
import io.millrace.log.LogRead;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// How a copy in another log directory takes the place of a partition's log
/// ([io.millrace.replication.move.DirectoryMove]).
///
/// ```
///  the copy gets what the log has, and is synced as far    without the guard
///  the last records are copied, the copy is the log        under the guard, which waits for no device
///  the folders are synced, the old one goes                without the guard
///  acknowledgements go on                                  under the guard
/// ```
///
/// From the swap on, a crash may bring the old log back, until the old folder is gone. So nothing
/// is acknowledged meanwhile that only the copy has.
public final class LogSwap {

  // So much may be copied under the guard.
  private static final int LAST_PIECES = 4;
  private static final int LAST_PIECE_BYTES = 64 << 10;

  private static final int PIECE_BYTES = 1 << 20;

  private final Guard guard;
  private final Replica replica;

  LogSwap(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Whether other replicas may still show that the log has lost its first segments. A copy would
  /// record its start offset as confirmed, and those replicas would delete the earlier records.
  public boolean awaitsHeadComparison() {
    return guard.inspect(
        replica -> replica.log().head().isStartInferred() && !replica.others().isEmpty());
  }

  /// Marks the copy of a log that may lack records likewise. It would otherwise lead without a
  /// [LogComparison]. Durable with the copy's next full flush.
  public void copyFreshness(PartitionLog copy) throws IOException {
    copy.markFreshness(guard.inspect(replica -> replica.log().freshness()));
  }

  /// Whether a copy that an earlier process began is a beginning of the log: it ends within, in the
  /// epoch that the log has there.
  public boolean agrees(PartitionLog copy) {
    return guard.inspect(replica -> {
      PartitionLog log = replica.log();
      long end = copy.logEndOffset();
      return end >= log.logStartOffset()
          && end <= log.logEndOffset()
          && copy.latestEpoch() == log.epochs().epochForOffset(Math.max(0, end - 1));
    });
  }

  /// Lets the copy be the log. Acknowledgements wait from then on, until [#release].
  ///
  /// @param truncations [PartitionLog#truncations] of the log when the copy was last compared
  /// @return false where this is not the moment, or too much is left to copy
  public boolean promote(PartitionLog copy, int truncations, FutureLogs.Swap swap)
      throws IOException {
    if (!syncAsFarAsTheLog(copy)) {
      return false;
    }
    return guard.step(effects -> {
      PartitionLog log = replica.log();
      if (replica.isBusy()
          || replica.isStopped()
          || log.truncations() != truncations
          || copy.freshness() != log.freshness()
          || copy.recoveryPoint() < log.durableEnd()
          || !completes(copy)) {
        return false;
      }
      long acknowledged = replica.acknowledgedEnd();
      copy.adopt(log);
      copy.producers().onHighWatermark(replica.highWatermark());
      replica.replaceLog(copy, swap.run());
      if (!replica.logStart().isDurable()) {
        effects.storeLogStart();
      }
      if (replica.acknowledgedEnd() < copy.logEndOffset()) {
        // What was asked of the log that is gone.
        effects.flush();
      }
      replica.holdAcknowledgements(acknowledged);
      return true;
    });
  }

  /// No crash brings the old log back any more.
  public void release() {
    guard.run(effects -> {
      replica.releaseAcknowledgements();
      replica.advance(effects);
    });
  }

  /// What the log has on its device may have been acknowledged for that reason. Without the guard.
  private boolean syncAsFarAsTheLog(PartitionLog copy) throws IOException {
    long synced = guard.inspectLong(replica -> replica.log().durableEnd());
    if (copy.recoveryPoint() >= synced) {
      return true;
    }
    while (copy.logEndOffset() < synced) {
      LogRead read =
          guard.<@Nullable LogRead>inspect(replica ->
              replica.isUsable()
                  ? replica
                      .log()
                      .read(copy.logEndOffset(), PIECE_BYTES, replica.log().logEndOffset(), true)
                  : null);
      if (!append(copy, read)) {
        return false;
      }
    }
    FlushTicket flush = copy.flusher().prepareFlush(false);
    flush.run();
    copy.flusher().completeFlush(flush);
    return true;
  }

  /// Copies what `copy` lacks yet, if that is little. Under the guard: what was written last lies
  /// in the page cache.
  ///
  /// @return whether it has all now
  private boolean completes(PartitionLog copy) throws IOException {
    PartitionLog log = replica.log();
    for (int piece = 0; piece < LAST_PIECES && copy.logEndOffset() < log.logEndOffset(); piece++) {
      if (!append(
          copy, log.read(copy.logEndOffset(), LAST_PIECE_BYTES, log.logEndOffset(), true))) {
        return false;
      }
    }
    return copy.logEndOffset() == log.logEndOffset();
  }

  private static boolean append(PartitionLog copy, @Nullable LogRead read) throws IOException {
    if (!(read instanceof LogRead.Data data)) {
      return false;
    }
    ByteBuffer bytes = data.load();
    return copy.appendAsFollower(bytes, 0, bytes.limit(), Integer.MAX_VALUE)
        instanceof AppendOutcome.Appended;
  }
}
