package io.millrace.trash;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The age and size of a copy's local segments, which retention would act on.
///
/// @param firstOffset of the first segment
/// @param oldestMs the timestamp of the first batch; -1 if it is unknown, and the maximum if there
///   is none
public record FolderContents(long firstOffset, long oldestMs, long bytes) {
  public static final FolderContents UNKNOWN = new FolderContents(0, -1, Long.MAX_VALUE);

  /// Blocks.
  ///
  /// @param folders an item's, and that of the live log that continues it
  public static FolderContents read(Disk disk, List<Path> folders) throws IOException {
    try {
      SortedMap<Long, Path> segments = new TreeMap<>();
      for (Path folder : folders) {
        disk.list(folder).stream()
            .filter(name -> LogFiles.is(name, LogFiles.LOG))
            .forEach(name -> segments.putIfAbsent(LogFiles.offsetOf(name), folder.resolve(name)));
      }
      long bytes = 0;
      long oldestMs = Long.MAX_VALUE;
      for (Path segment : segments.values()) {
        long size = disk.size(segment);
        if (bytes == 0 && size > 0) {
          oldestMs = firstTimestamp(disk, segment);
        }
        bytes += size;
      }
      return new FolderContents(
          segments.isEmpty() ? Long.MAX_VALUE : segments.firstKey(), oldestMs, bytes);
    } catch (NoSuchFileException _) {
      return UNKNOWN;
    }
  }

  private static long firstTimestamp(Disk disk, Path segment) throws IOException {
    DiskFile file = disk.openForRead(segment);
    try {
      var batches = new BatchScanner(file, 0, file.size(), BatchHeader.SIZE, false);
      return batches.next() ? batches.maxTimestamp() : -1;
    } finally {
      file.release();
    }
  }
}
