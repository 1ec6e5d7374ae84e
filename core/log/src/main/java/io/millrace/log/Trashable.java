package io.millrace.log;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A log as the trash sees it: segment boundaries, ages and hard links. Nothing here adds or
/// removes a record. Used under the log's guard.
public final class Trashable {
  @FunctionalInterface
  public interface Step {
    void run(Trashable log) throws IOException;
  }

  private final StoredLog log;
  private final PartitionLog owner;

  Trashable(StoredLog log, PartitionLog owner) {
    this.log = log;
    this.owner = owner;
  }

  public LogView view() {
    return owner;
  }

  public RemovalListener listener() {
    return owner.removal().listener();
  }

  public void listen(RemovalListener listener) {
    owner.removal().listen(listener);
  }

  /// See [Compactable#compactedBelow].
  public long compactedBelow() {
    return owner.compactable().compactedBelow();
  }

  /// The names of the [LogFiles#noteName] files that the folder had when the log was opened.
  public List<String> notesAtLoad() {
    return log.notesAtLoad;
  }

  /// Rolls the active segment, so that a link to it has complete indexes.
  public void seal() throws IOException {
    owner.roll();
  }

  public boolean isBoundary(long offset) {
    return log.segments.at(offset) != null;
  }

  /// Links the segments with offsets in `[from, to)` and their producer snapshots into a folder.
  /// Existing names are left alone.
  public void linkInto(Path folder, long from, long to) throws IOException {
    if (log.snapshots.pending().firstStaged() <= to) {
      log.snapshots.pending().writeNow();
    }
    for (int i = log.segments.floorOrFirst(from);
        i < log.segments.count() && log.segments.get(i).baseOffset() < to;
        i++) {
      Segment segment = log.segments.get(i);
      // No handle may stay writable.
      segment.settleFlush();
      segment.closeFiles();
      for (String suffix : LogFiles.SEGMENT) {
        link(folder, LogFiles.name(segment.baseOffset(), suffix));
      }
    }
    for (long offset : log.snapshots.offsets().subSet(Math.min(to, baseOf(from)), true, to, true)) {
      link(folder, LogFiles.name(offset, LogFiles.SNAPSHOT));
    }
  }

  private long baseOf(long offset) {
    return log.segments.get(log.segments.floorOrFirst(offset)).baseOffset();
  }

  private void link(Path folder, String name) throws IOException {
    if (log.disk.exists(log.dir().resolve(name)) && !log.disk.exists(folder.resolve(name))) {
      log.disk.link(log.dir().resolve(name), folder.resolve(name));
    }
  }

  /// The bytes of the batches from about this offset on; never too few.
  public long bytesFrom(long offset) throws IOException {
    long bytes = 0;
    int first = log.segments.floorOrFirst(offset);
    for (int i = first; i < log.segments.count(); i++) {
      bytes += log.segments.get(i).size();
    }
    return offset <= baseOf(offset)
        ? bytes
        : bytes - log.segments.get(first).search().before(offset);
  }

  /// The newest timestamp in `[from, to)`. Of a segment that continues after `to`, only the last
  /// batches before it are read.
  public long newestTimestamp(long from, long to) throws IOException {
    long newest = -1;
    for (int i = log.segments.floorOrFirst(from);
        i < log.segments.count() && log.segments.get(i).baseOffset() < to;
        i++) {
      Segment segment = log.segments.get(i);
      if (log.endOffset(i) <= to) {
        newest = Math.max(newest, log.retentionTimestamp(segment));
        continue;
      }
      BatchScanner batches = segment.scan(segment.search().before(to - 1), BatchHeader.SIZE, false);
      while (batches.next() && batches.baseOffset() < to) {
        newest =
            Math.max(newest, batches.maxTimestamp() < 0 ? log.nowMs() : batches.maxTimestamp());
      }
    }
    return newest;
  }
}
