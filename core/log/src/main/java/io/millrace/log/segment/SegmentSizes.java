package io.millrace.log.segment;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// The bytes that were written to a segment's log file and transaction index, at one moment.
public record SegmentSizes(long baseOffset, Path logFile, long logBytes, long indexBytes) {
  /// Under the log's guard.
  public static SegmentSizes of(Segment segment) {
    return new SegmentSizes(
        segment.baseOffset(),
        segment.path(LogFiles.LOG),
        segment.size(),
        (long) segment.abortedCount() * TransactionIndex.ENTRY_SIZE);
  }

  /// Whether the files are at least this long. Blocks.
  public boolean areOn(Disk disk) throws IOException {
    return (logBytes == 0 || SegmentFiles.size(disk, logFile) >= logBytes)
        && (indexBytes == 0 || SegmentFiles.size(disk, indexFile()) >= indexBytes);
  }

  private Path indexFile() {
    return logFile.resolveSibling(LogFiles.name(baseOffset, LogFiles.TRANSACTION_INDEX));
  }
}
