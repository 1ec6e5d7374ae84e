package io.millrace.directories;

import io.millrace.log.PartitionLog;
import java.nio.file.Path;

/// What the trash needs to know of a reassigned replica's log.
///
/// @param endOffset of the records that may have been committed; 0 without one
/// @param epoch the leader epoch of the last of them; -1 without one
/// @param deleteDelayMs `file.delete.delay.ms`
public record ClosedLog(Path folder, long endOffset, int epoch, long deleteDelayMs) {
  /// @param uncommittedOffset no record from here on was committed
  public static ClosedLog of(PartitionLog log, long uncommittedOffset) {
    long limit = Math.min(log.logEndOffset(), uncommittedOffset);
    long end = limit > log.logStartOffset() ? limit : 0;
    return new ClosedLog(
        log.dir(), end, log.epochs().epochForOffset(end - 1), log.config().fileDeleteDelayMs());
  }
}
