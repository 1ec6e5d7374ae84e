package io.millrace.trash;

import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the segments that another program has removed or shortened in the trash. A restore would
/// take them for the gaps of compaction, and then discard the complete copies.
///
/// A head item has an empty file for each segment, whose name has the size. That costs no sync.
///
/// A deleted log has its manifest instead. That has the sizes of the sealed segments only. It lists
/// the active segment if that has aborted transactions, but with its end at the time of the last
/// write of the manifest. [Staging] therefore reads the active segment to find its end.
final class LostSegments {
  private static final String SIZE = ".size-";
  private static final Pattern SIZE_FILE = Pattern.compile("\\d{20}\\.size-(\\d{1,18})");

  private LostSegments() {}

  /// Records the sizes of the segments that a head item has just linked. Blocks.
  static void recordSizes(Disk disk, Path folder, long fromOffset) throws IOException {
    List<String> names = disk.list(folder);
    Set<Long> recorded = sizes(names).keySet();
    for (String name : names) {
      long base = LogFiles.offsetOf(name);
      if (LogFiles.is(name, LogFiles.LOG) && base >= fromOffset && !recorded.contains(base)) {
        disk.open(LogFiles.file(folder, base, SIZE + disk.size(folder.resolve(name)))).release();
      }
    }
  }

  /// As [#check], for a head item. Segments that an earlier release has linked pass.
  static TrashNote checkHead(Disk disk, Path folder, TrashNote note) throws IOException {
    NavigableMap<Long, Long> sizes = sizes(disk.list(folder)).headMap(note.extent().end(), false);
    long lost = 0;
    for (Map.Entry<Long, Long> segment : sizes.entrySet()) {
      long base = segment.getKey();
      long end = Objects.requireNonNullElse(sizes.higherKey(base), note.extent().end());
      if (SegmentFiles.size(disk, LogFiles.file(folder, base, LogFiles.LOG)) < segment.getValue()) {
        lost += Math.max(0, end - Math.max(base, note.extent().start()));
      }
    }
    return note.plusSkippedOffsets(lost);
  }

  private static NavigableMap<Long, Long> sizes(List<String> names) {
    NavigableMap<Long, Long> sizes = new TreeMap<>();
    for (String name : names) {
      Matcher size = SIZE_FILE.matcher(name);
      if (size.matches()) {
        sizes.put(LogFiles.offsetOf(name), Long.valueOf(size.group(1)));
      }
    }
    return sizes;
  }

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
