package io.millrace.trash;

import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Finds the segments of a deleted log that another program has removed or shortened in the trash.
/// A restore would take them for the gaps of compaction, and then discard the complete copies.
///
/// The manifest has the sizes of the sealed segments only. It lists the active segment if that has
/// aborted transactions, but with its end at the time of the last write of the manifest. [Staging]
/// therefore reads the active segment to find its end.
final class LostSegments {
  private LostSegments() {}

  /// Blocks, and changes no file.
  ///
  /// @return the note with the loss; an equal one if there is none
  static TrashNote check(Disk disk, Path folder, TrashNote note) throws IOException {
    List<String> names = disk.list(folder);
    if (!names.contains(SegmentManifest.NAME)) {
      return note;
    }
    LogExtent extent = note.extent();
    long start = extent.start();
    long lost = 0;
    long unlistedBase = extent.end();
    for (SegmentManifest.Entry entry : SegmentManifest.read(disk, folder)) {
      if (entry.size() == 0 && !entry.incomplete()) {
        unlistedBase = entry.baseOffset();
        continue;
      }
      unlistedBase = entry.endOffset();
      Path file = LogFiles.file(folder, entry.baseOffset(), LogFiles.LOG);
      boolean exists = disk.exists(file);
      if (entry.endOffset() > start
          && (!exists || entry.incomplete() || disk.size(file) < entry.size())) {
        lost += entry.endOffset() - Math.max(start, entry.baseOffset());
        if (!exists && entry.baseOffset() <= start) {
          start = entry.endOffset();
        }
      }
    }
    TrashNote checked = note;
    if (lost > 0) {
      LogExtent remaining = extent.withRange(Math.min(start, extent.end()), extent.committed());
      checked =
          note.with(remaining, TrashNote.CLOSED).plusSkippedOffsets(lost).shortenedTo(extent.end());
    }
    return unlistedBase < extent.end()
            && !disk.exists(LogFiles.file(folder, unlistedBase, LogFiles.LOG))
        ? checked.shortenedTo(unlistedBase)
        : checked;
  }
}
