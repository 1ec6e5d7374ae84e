package io.millrace.simulation.audit.tier;

import org.apache.kafka.common.record.internal.RecordBatch;

/// Only retention and DeleteRecords raise a log start, also across restarts.
public final class StartMovesByRight {

  /// Retention also counts the one batch that is not committed yet.
  private static final int UNCOMMITTED_BYTES = 200;

  private StartMovesByRight() {}

  /// A replica's log begins at the offset.
  ///
  /// @param latestMs the latest time that a node's clock has shown
  public static void check(History history, String node, long offset, long latestMs) {
    if (offset <= history.startOffset()) {
      return;
    }
    if (offset > history.deletableBelow() && !hasExpired(history, offset, latestMs)) {
      throw history.broken(StartMovesByRight.class, "the log of " + node + " begins at " + offset);
    }
    history.onStart(offset);
  }

  private static boolean hasExpired(History history, long offset, long latestMs) {
    long left = history.batchesFrom(offset).stream().mapToLong(RecordBatch::sizeInBytes).sum();
    return history.topic() == TieredTopic.WINDOW
        && (left + UNCOMMITTED_BYTES >= TieredTopic.RETENTION_BYTES
            || history.visible(offset - 1, offset).values().stream()
                .anyMatch(last -> latestMs - last.timestamp() > TieredTopic.RETENTION_MS));
  }
}
