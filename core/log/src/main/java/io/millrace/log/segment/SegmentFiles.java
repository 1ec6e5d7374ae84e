package io.millrace.log.segment;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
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
        copy(disk, unlinked, 0, segment.path(LogFiles.LOG));
      }
    } finally {
      unlinked.release();
    }
  }

  /// Replaces a file that has other names by a copy, so that it can be changed in place. The caller
  /// syncs the folder.
  ///
  /// @return whether it was shared
  public static boolean unshare(Disk disk, Path file) throws IOException {
    if (!disk.isShared(file)) {
      return false;
    }
    copyFrom(disk, file, 0, file);
    return true;
  }

  /// Replaces `target` atomically with the bytes of `file` from a position on.
  public static void copyFrom(Disk disk, Path file, long position, Path target) throws IOException {
    Path copy = target.resolveSibling(target.getFileName() + LogFiles.CLEANED);
    DiskFile shared = disk.openForRead(file);
    try {
      copy(disk, shared, position, copy);
      disk.rename(copy, target);
    } finally {
      shared.release();
      disk.delete(copy);
    }
  }

  private static void copy(Disk disk, DiskFile from, long start, Path target) throws IOException {
    DiskFile to = disk.open(target);
    try {
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      for (long position = 0;
          from.read(buffer.clear(), start + position) > 0;
          position += buffer.limit()) {
        to.write(buffer.flip(), position);
      }
      to.sync();
    } finally {
      to.release();
    }
  }
}
