package io.millrace.directories;

import io.millrace.log.PartitionLog;
import java.nio.file.Path;

/// What the trash needs to know of a reassigned replica's log.
///
/// @param endOffset 0 without a record
/// @param epoch the leader epoch of the last record; -1 without one
/// @param deleteDelayMs `file.delete.delay.ms`
public record ClosedLog(Path folder, long endOffset, int epoch, long deleteDelayMs) {
  public static ClosedLog of(PartitionLog log) {
    long end = log.logEndOffset() > log.logStartOffset() ? log.logEndOffset() : 0;
    return new ClosedLog(
        log.dir(), end, log.epochs().epochForOffset(end - 1), log.config().fileDeleteDelayMs());
  }
}
