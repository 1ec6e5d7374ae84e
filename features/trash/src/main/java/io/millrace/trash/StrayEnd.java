package io.millrace.trash;

import io.millrace.directories.ClosedLog;
import io.millrace.log.LogOpenState;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Finds the last record of a log that was not opened, and changes no file (T10). A recovery would
/// truncate what may be a last copy. In doubt the result is too high, which only keeps the folder.
final class StrayEnd {
  private static final int INDEX_ENTRY_BYTES = 8;

  private long endOffset;
  private int epoch = -1;

  /// Whether invalid bytes follow the last batch.
  private boolean torn;

  private StrayEnd() {}

  /// Blocks.
  static ClosedLog read(Disk disk, Path folder, LogOpenState stored) throws IOException {
    List<String> names = disk.list(folder);
    List<Long> bases =
        names.stream()
            .filter(name -> LogFiles.is(name, LogFiles.LOG))
            .map(LogFiles::offsetOf)
            .sorted()
            .toList();
    var last = new StrayEnd();
    for (int i = bases.size() - 1; i >= 0 && last.endOffset == 0; i--) {
      last.scan(disk, folder, bases.get(i));
    }
    long end = Math.max(last.endOffset, last.torn ? stored.recoveryPoint() : 0);
    int epoch = last.epoch;
    // The records before an empty segment are remote, or in the files of an interrupted compaction.
    if (!bases.isEmpty()
        && bases.getLast() > end
        && ((end == 0 && SnapshotFiles.showsRemoteRecords(disk, folder, 0))
            || names.stream().anyMatch(name -> name.endsWith(LogFiles.SWAP)))) {
      end = bases.getLast();
      epoch = EpochFile.read(disk, folder).epochForOffset(end - 1);
    }
    return end > stored.logStartOffset()
        ? new ClosedLog(folder, end, epoch, 0)
        : new ClosedLog(folder, 0, -1, 0);
  }

  private void scan(Disk disk, Path folder, long baseOffset) throws IOException {
    DiskFile file = disk.openForRead(LogFiles.file(folder, baseOffset, LogFiles.LOG));
    try {
      long size = file.size();
      var batches = BatchScanner.verifying(file, 0, size);
      seekToIndexed(batches, disk, folder, baseOffset, Long.MAX_VALUE, size);
      long validBytes = 0;
      while (batches.position() < size) {
        if (batches.next()) {
          endOffset = Math.max(endOffset, Math.max(baseOffset, batches.lastOffset()) + 1);
          epoch = Math.max(epoch, batches.leaderEpoch());
          validBytes = batches.position() + batches.size();
        } else {
          // Valid batches may follow a corrupt one.
          batches.seek(batches.position() + 1);
        }
      }
      torn |= validBytes < size;
    } finally {
      file.release();
    }
  }

  /// Skips to the last indexed batch below an offset, if that is valid.
  static void seekToIndexed(
      BatchScanner batches, Disk disk, Path folder, long baseOffset, long below, long segmentBytes)
      throws IOException {
    Path index = LogFiles.file(folder, baseOffset, LogFiles.OFFSET_INDEX);
    ByteBuffer entries = ByteBuffer.wrap(disk.exists(index) ? disk.read(index) : new byte[0]);
    long last = 0;
    for (int at = 0; at + INDEX_ENTRY_BYTES <= entries.limit(); at += INDEX_ENTRY_BYTES) {
      int position = entries.getInt(at + Integer.BYTES);
      if (position < segmentBytes && baseOffset + entries.getInt(at) < below) {
        last = Math.max(last, position);
      }
    }
    batches.seek(last);
    batches.seek(batches.next() && batches.baseOffset() < below ? last : 0);
  }
}
