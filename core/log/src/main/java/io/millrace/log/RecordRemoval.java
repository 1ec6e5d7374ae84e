package io.millrace.log;

import io.millrace.log.history.Receipt;
import io.millrace.log.tier.LogPrefix;
import io.millrace.runtime.Invariant;
import java.io.IOException;

/// The only way for other modules to remove records from a replica's log. Each method asserts the
/// precondition of its reason. `RemovalArchitectureTest` forbids other paths. Used under the log's
/// guard.
public final class RecordRemoval {

  private final PartitionLog log;
  private RemovalListener listener = RemovalListener.NONE;

  RecordRemoval(PartitionLog log) {
    this.log = log;
  }

  public RemovalListener listener() {
    return listener;
  }

  public void listen(RemovalListener listener) {
    this.listener = listener;
  }

  /// Raises the log start offset. Retention deletes the segments later.
  ///
  /// @param committedBelow the high watermark, or the leader's log start offset if that is higher
  public void raiseStart(long offset, long committedBelow, StartReason reason) {
    if (offset > log.logStartOffset()) {
      Invariant.check(
          offset <= Math.max(committedBelow, log.localStartOffset()) && reason.permits(log, offset),
          "%s: %s does not permit the log start offset %d",
          log.dir(),
          reason,
          offset);
      listener.beforeStartRaised(offset, reason);
    }
    log.incrementLogStartOffset(offset);
  }

  /// Removes the end of the log. Committed records must have been saved. Blocks.
  ///
  /// @param committedBelow the high watermark before the truncation, or the stable offset of a
  ///   failover's final cut if that is lower
  public void truncate(Receipt receipt, long committedBelow) throws IOException {
    long offset = receipt.decision().offset();
    long first = Math.max(offset, log.localStartOffset());
    Invariant.check(
        first >= Math.min(committedBelow, log.logEndOffset()) || receipt.hasSaved(first),
        "%s: %s does not permit the removal of committed records below %d",
        log.dir(),
        receipt,
        committedBelow);
    log.truncateTo(offset);
  }

  /// Empties a log that ends before another replica's log starts. Blocks.
  public void restartAt(long offset) throws IOException {
    Invariant.check(offset >= log.logEndOffset(), "%s has records above %d", log.dir(), offset);
    if (log.logStartOffset() < log.logEndOffset()) {
      raiseStart(log.logEndOffset(), offset, StartReason.REPLICATED);
    }
    log.truncateFullyAndStartAt(offset);
  }

  /// Empties the log, and continues after records that are in remote storage. Blocks.
  public void restartAfter(LogPrefix remote) throws IOException {
    log.tierable().beginBehind(remote);
  }
}
