package io.millrace.log.segment;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileCopies;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Operations on files of a log that may have been removed or shortened. All of them block.
public final class SegmentFiles {

  private static final int BUFFER_BYTES = 1 << 16;

  private SegmentFiles() {}

  /// 0 for a missing file.
  public static long size(Disk disk, Path file) throws IOException {
    return disk.exists(file) ? disk.size(file) : 0;
  }

  /// Does nothing if the file is missing: retention may have deleted it meanwhile.
  public static void syncIfPresent(Disk disk, Path path) throws IOException {
    DiskFile file;
    try {
      file = disk.openForRead(path);
    } catch (NoSuchFileException _) {
      return;
    }
    try {
      file.sync();
    } finally {
      file.release();
    }
  }

  /// Creates or extends a file with zeros, so that a repair can write the batches to their former
  /// positions.
  public static void pad(Disk disk, Path path, int size) throws IOException {
    DiskFile file = disk.open(path);
    try {
      if (file.size() < size) {
        file.truncate(size);
      }
    } finally {
      file.release();
    }
  }

  /// Marks everything after the segment's valid prefix as corrupt.
  public static void markGap(Segment segment, long endOffset) throws IOException {
    BatchScanner batches = segment.scan(0, BUFFER_BYTES, true);
    long next = segment.baseOffset();
    while (batches.next()) {
      next = batches.lastOffset() + 1;
    }
    if (batches.stop() != BatchScanner.Stop.END && next < endOffset) {
      segment
          .corruption()
          .add(
              new CorruptRange(
                  segment.baseOffset(),
                  next,
                  endOffset,
                  (int) batches.position(),
                  segment.size(),
                  false));
    }
  }

  /// Writes an unlinked file back from its open descriptor, which may be the last copy.
  public static void restoreUnlinked(Disk disk, Segment segment) throws IOException {
    DiskFile unlinked = segment.retainOpenFile();
    if (unlinked == null) {
      return;
    }
    try {
      if (unlinked.size() > size(disk, segment.path(LogFiles.LOG))) {
        FileCopies.write(disk, unlinked, 0, segment.path(LogFiles.LOG));
      }
    } finally {
      unlinked.release();
    }
  }
}
