package io.millrace.log.segment;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Builds a segment's offset and time indexes from its batches. Used under the log's guard.
public final class SegmentIndexer {

  private static final int SCAN_BYTES = 1 << 16;

  private final Segment segment;
  private final Disk disk;
  private final ScanMemory lookups;
  private final SegmentIndexes indexes;
  private final SegmentTimes times;
  private final OffsetIndex offsetIndex;
  private final TimeIndex timeIndex;
  private final RecentBatches recent;
  private int bytesSinceIndexEntry;

  /// The offset index was made anew, and ended where batches could not be walked any more.
  private boolean indexesEndEarly;

  SegmentIndexer(
      Segment segment, Disk disk, ScanMemory lookups, SegmentIndexes indexes, SegmentTimes times) {
    this.segment = segment;
    this.disk = disk;
    this.lookups = lookups;
    this.indexes = indexes;
    this.times = times;
    this.offsetIndex = indexes.offsets();
    this.timeIndex = indexes.times();
    this.recent = segment.recent();
  }

  /// Indexes one batch that lies at `position`, the next one behind those noted before.
  void noteBatch(
      long batchBaseOffset,
      long batchLastOffset,
      long batchMaxTimestamp,
      int position,
      int batchSize,
      int indexIntervalBytes)
      throws IOException {
    times.note(batchMaxTimestamp, batchLastOffset, position == 0);
    if (bytesSinceIndexEntry > indexIntervalBytes) {
      offsetIndex.append(batchLastOffset, position);
      timeIndex.maybeAppend(times.max(), times.maxOffset());
      timeIndex.file().maybeWrite(IndexFile.WRITTEN_TOGETHER);
      bytesSinceIndexEntry = 0;
    }
    bytesSinceIndexEntry += batchSize;
    recent.add(batchBaseOffset, batchLastOffset, position, batchSize);
  }

  /// Reads again what the batches behind the last index entry tell.
  void remeasure() throws IOException {
    times.readIndex();
    OffsetIndex.Entry from = offsetIndex.floor(times.maxOffset());
    BatchScanner scanner = segment.scan(from.position(), ScanMemory.LOOKUP_BYTES, false);
    while (segment.corruption().next(scanner)) {
      times.note(scanner.maxTimestamp(), scanner.lastOffset(), false);
    }
    bytesSinceIndexEntry = segment.size() - offsetIndex.last().position();
  }

  /// Recovery is about to note the batches from `position` on again: the first `entries` of the
  /// offset index stay, and what the time index says of offsets below `offset`.
  void beginRebuild(int position, long offset, int entries) throws IOException {
    offsetIndex.truncate(entries);
    timeIndex.truncateTo(offset);
    recent.clear();
    segment.search().forgetLookups();
    times.readIndex();
    times.forgetFirst();
    bytesSinceIndexEntry = 0;
    if (position > 0) {
      // The batch there had an entry before and gets it again.
      indexNextBatch();
    }
  }

  /// The next batch to be noted gets an index entry: a scan from an entry before it does not reach
  /// it.
  void indexNextBatch() {
    bytesSinceIndexEntry = Integer.MAX_VALUE / 2;
  }

  /// Makes the indexes anew from the batches' headers.
  public void rebuildIndexes(int indexIntervalBytes) throws IOException {
    indexes.ensureFiles();
    timeIndex.truncate(0);
    beginRebuild(0, segment.baseOffset(), 0);
    index(segment.scan(0, SCAN_BYTES, false), indexIntervalBytes);
  }

  /// Indexes the batches of another segment with the same base offset. This one is empty.
  ///
  /// @param size bytes of batches
  /// @param corrupt what is known to be corrupt among them
  public void index(DiskFile batches, int size, List<CorruptRange> corrupt, int indexIntervalBytes)
      throws IOException {
    corrupt.forEach(segment.corruption()::add);
    index(new BatchScanner(batches, 0, size, SCAN_BYTES, false), indexIntervalBytes);
  }

  private void index(BatchScanner scanner, int indexIntervalBytes) throws IOException {
    while (segment.corruption().next(scanner)) {
      noteBatch(
          scanner.baseOffset(),
          scanner.lastOffset(),
          scanner.maxTimestamp(),
          (int) scanner.position(),
          scanner.size(),
          indexIntervalBytes);
    }
    indexesEndEarly = scanner.stop() != BatchScanner.Stop.END;
    segment.seal();
  }

  /// The indexes as they lie on disk. For a segment that takes no more appends.
  public StoredIndexes storedIndexes() throws IOException {
    return new StoredIndexes(
        offsetIndex.reopened(disk), timeIndex.reopened(disk), segment.size(), !indexesEndEarly);
  }

  /// Takes the index files of `fresh`, which has indexed the batches of this segment.
  public void takeIndexes(Segment fresh) throws IOException {
    segment.settleFlush();
    for (String suffix : List.of(LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX)) {
      disk.rename(fresh.path(suffix), segment.path(suffix));
    }
    if (fresh.abortedCount() > 0) {
      disk.rename(fresh.path(LogFiles.TRANSACTION_INDEX), segment.path(LogFiles.TRANSACTION_INDEX));
      indexes.transactions().replaced(fresh.abortedCount());
    }
    offsetIndex.replacedBy(fresh.offsetIndex());
    timeIndex.replacedBy(fresh.timeIndex());
    times.readIndex();
    times.forgetFirst();
    recent.clear();
    bytesSinceIndexEntry = fresh.indexer().bytesSinceIndexEntry;
    indexesEndEarly = fresh.indexer().indexesEndEarly;
  }

  /// Makes an opened segment ready to take appends: reads, once, the few batches behind the last
  /// entries of the indexes.
  ///
  /// @return the offset behind the last batch; -1 when the file does not end with a whole batch:
  ///   then it is not ready
  /// @throws CorruptIndexException when the index leads to what is no batch
  public long prepareAppends() throws IOException {
    times.readIndex();
    ByteBuffer buffer = lookups.take();
    try {
      BatchScanner scanner = segment.search().scannerFrom(Long.MAX_VALUE, buffer);
      int lastIndexed = (int) scanner.position();
      if (offsetIndex.floor(times.maxOffset()).position() != lastIndexed) {
        // Timestamps may have stood still, or gone back, for longer than an index interval.
        scanner = segment.search().scannerFrom(times.maxOffset(), buffer);
      }
      long next = segment.baseOffset();
      while (segment.corruption().next(scanner)) {
        times.note(scanner.maxTimestamp(), scanner.lastOffset(), false);
        next = scanner.lastOffset() + 1;
      }
      bytesSinceIndexEntry = segment.size() - lastIndexed;
      return scanner.stop() == BatchScanner.Stop.END
          ? Math.max(next, segment.corruption().nextOffset())
          : -1;
    } finally {
      lookups.giveBack(buffer);
    }
  }
}
