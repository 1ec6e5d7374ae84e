package io.millrace.trash;

import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Finds the segments of a deleted log that another program has removed or shortened in the trash.
/// A restore would take them for the gaps of compaction, and then discard the complete copies.
final class LostSegments {
  private LostSegments() {}

  /// Blocks.
  ///
  /// @return the note with the loss; the same one if there is none, or if it is already noted
  static TrashNote check(Disk disk, Path folder, TrashNote note) throws IOException {
    List<String> names = disk.list(folder);
    if (note.skippedOffsets() > 0 || !names.contains(SegmentManifest.NAME)) {
      return note;
    }
    LogExtent extent = note.extent();
    long start = extent.start();
    long lost = 0;
    long listedEnd = extent.end();
    for (SegmentManifest.Entry entry : SegmentManifest.read(disk, folder)) {
      Path file = LogFiles.file(folder, entry.baseOffset(), LogFiles.LOG);
      listedEnd = entry.endOffset();
      boolean exists = disk.exists(file);
      if (listedEnd > start && (!exists || entry.incomplete() || disk.size(file) < entry.size())) {
        lost += listedEnd - Math.max(start, entry.baseOffset());
        if (!exists && entry.baseOffset() <= start) {
          start = listedEnd;
        }
      }
    }
    TrashNote checked = note;
    if (lost > 0) {
      LogExtent remaining = extent.withRange(Math.min(start, extent.end()), extent.committed());
      checked =
          note.with(remaining, TrashNote.CLOSED).plusSkippedOffsets(lost).shortenedTo(extent.end());
    }
    // The manifest need not list the active segment.
    return listedEnd < extent.end() && !names.contains(LogFiles.name(listedEnd, LogFiles.LOG))
        ? checked.shortenedTo(listedEnd)
        : checked;
  }
}
