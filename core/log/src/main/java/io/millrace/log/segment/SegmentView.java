package io.millrace.log.segment;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;

/// A segment as it was at one moment, to be walked without the guard of its log while nobody
/// appends to it. Its files are opened by the walk.
public final class SegmentView {

  private static final int SCAN_BYTES = 1 << 16;

  private final Disk disk;
  private final Path path;
  private final int size;
  private final long endOffset;
  private final SegmentCorruption corruption = new SegmentCorruption();
  private final OffsetIndex offsets;

  /// What a walk does with each batch.
  public interface Visitor {
    void visit(BatchScanner batch) throws IOException;
  }

  /// Under the guard.
  ///
  /// @param endOffset where the next segment begins, or the log ends
  public SegmentView(Disk disk, Segment segment, long endOffset) {
    this.disk = disk;
    this.path = segment.path(LogFiles.LOG);
    this.size = segment.size();
    this.endOffset = endOffset;
    this.offsets = segment.offsetIndex().unopened(disk);
    segment.corruption().ranges().forEach(corruption::add);
  }

  /// Visits the batches that reach `offset` or lie behind it, but those known to be corrupt. Begins
  /// at an indexed batch: what lies before may be corrupt, too, of which nobody knows. Blocks.
  public void walk(long offset, Visitor visitor) throws IOException {
    if (endOffset <= offset) {
      return;
    }
    DiskFile file = disk.openForRead(path);
    try {
      BatchScanner batches =
          new BatchScanner(file, indexedBefore(file, offset), size, SCAN_BYTES, false);
      while (corruption.next(batches)) {
        if (batches.lastOffset() >= offset) {
          visitor.visit(batches);
        }
      }
    } finally {
      file.release();
      offsets.file().close();
    }
  }

  /// The segment's beginning where the index is wrong.
  private long indexedBefore(DiskFile file, long offset) throws IOException {
    OffsetIndex.Entry entry = offsets.floor(offset);
    if (entry.index() < 0 || entry.position() < 0 || entry.position() > size) {
      return 0;
    }
    BatchScanner batch =
        new BatchScanner(file, entry.position(), size, ScanMemory.LOOKUP_BYTES, false);
    return batch.next() && batch.lastOffset() == entry.lastOffset() ? entry.position() : 0;
  }
}
