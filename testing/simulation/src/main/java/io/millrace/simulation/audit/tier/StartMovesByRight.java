package io.millrace.simulation.audit.tier;

import org.apache.kafka.common.record.internal.RecordBatch;

/// Only retention, DeleteRecords and a mirror's source raise a log start, also across restarts.
public final class StartMovesByRight {

  /// At most, with the header of its batch.
  private static final int RECORD_BYTES = 200;

  private StartMovesByRight() {}

  /// A replica's log start has risen to an offset that no command or source explains.
  ///
  /// @param endOffset of that replica. Retention also counts uncommitted records
  /// @param latestMs the latest time that a node's clock has shown
  public static void check(
      History history, String node, long offset, long endOffset, long latestMs) {
    PastSettings settings = history.settings();
    long remainingBytes =
        history.batchesFrom(offset).stream().mapToLong(RecordBatch::sizeInBytes).sum()
            + Math.max(0, endOffset - history.endOffset()) * RECORD_BYTES;
    boolean expired =
        history.visible(history.startOffset(), offset).values().stream()
            .filter(history::survivesCompaction)
            .allMatch(record -> latestMs - record.timestamp() > settings.retentionMs);
    if (!expired && remainingBytes < settings.retentionBytes && !settings.tieringWasDisabled) {
      throw history.broken(StartMovesByRight.class, "the log of " + node + " begins at " + offset);
    }
  }
}
