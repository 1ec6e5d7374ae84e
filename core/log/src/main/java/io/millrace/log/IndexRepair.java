package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// New indexes for a segment that takes no appends meanwhile. To make them, the headers of all its
/// batches are read, so the guard of the log is free in between.
///
/// ```
///  under the guard   an empty segment begins beside the log            [#begin]
///  without           it indexes the batches, and is synced             [#build]
///  under the guard   its index files take the names of the old ones    [#finish]
/// ```
public final class IndexRepair {

  private final StoredLog log;
  private final Segment segment;
  private final Segment fresh;
  private final List<CorruptRange> corruption;
  private final int size;
  private final int revision;
  private final int intervalBytes;

  private IndexRepair(StoredLog log, Segment segment, Segment fresh) {
    this.log = log;
    this.segment = segment;
    this.fresh = fresh;
    this.corruption = segment.corruption().ranges();
    this.size = segment.size();
    this.revision = log.offsets.revision();
    this.intervalBytes = log.config().indexIntervalBytes();
  }

  /// @param workshop that nobody else uses at the time
  static @Nullable IndexRepair begin(StoredLog log, Segment segment, Workshop workshop)
      throws IOException {
    Segment fresh = Compactable.begin(log, workshop, segment.baseOffset());
    return fresh == null ? null : new IndexRepair(log, segment, fresh);
  }

  /// Replaces the transaction index too. Before [#build].
  void addAborted(AbortedTransaction aborted) throws IOException {
    fresh.addAborted(aborted);
  }

  /// Blocks, without the guard.
  ///
  /// @param batches the segment's file
  public void build(DiskFile batches) throws IOException {
    try {
      fresh.indexer().index(batches, size, corruption, intervalBytes);
      fresh.sync();
    } finally {
      fresh.closeFiles();
    }
  }

  /// @return false where the log has changed meanwhile, and its indexes are as they were
  public boolean finish() throws IOException {
    boolean fits =
        !log.isClosed()
            && log.offsets.revision() == revision
            && log.segments.at(segment.baseOffset()) == segment
            && segment.size() == size
            && segment.corruption().ranges().equals(corruption);
    if (fits) {
      log.folder.onEntriesChanged();
      segment.indexer().takeIndexes(fresh);
    }
    Compactable.discard(log, fresh);
    return fits;
  }
}
