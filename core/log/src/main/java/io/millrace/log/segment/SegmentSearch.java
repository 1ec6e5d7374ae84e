package io.millrace.log.segment;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Finds batches in a segment: by the recent ones, else from the last index entry before.
public final class SegmentSearch {

  private final Segment segment;
  private final ScanMemory lookups;
  private final RecentBatches recent;

  /// Null in a segment that nobody reads: a node has very many of those.
  private @Nullable RecentLookups answered;

  /// The index entries that a consumer is moving through. Null unless the last batch was large.
  private @Nullable IndexBlock block;

  SegmentSearch(Segment segment, ScanMemory lookups, RecentBatches recent) {
    this.segment = segment;
    this.lookups = lookups;
    this.recent = recent;
  }

  /// A batch found in this segment.
  ///
  /// @param position where it begins
  public record Found(int position, int size) {}

  /// The first batch with a last offset at or above `offset`; null when there is none.
  ///
  /// @throws CorruptIndexException when the index leads to what is no batch
  /// @throws DamagedBatchException when what lies before it is no batch
  public @Nullable Found find(long offset) throws IOException {
    int index = recent.indexOf(offset);
    if (index >= 0) {
      return new Found(recent.position(index), recent.size(index));
    }
    if (segment.corruption().hasBeenFound()) {
      // A repair may lay batches out anew.
      return findInFiles(offset);
    }
    if (answered == null) {
      answered = new RecentLookups();
    }
    Found found = answered.get(offset);
    if (found != null) {
      return found;
    }
    if (block != null) {
      found = findIndexed(block, offset);
    }
    if (found == null) {
      found = findInFiles(offset);
    }
    if (found != null) {
      remember(answered, offset, found);
    }
    return found;
  }

  /// The segment was cut, or is idle.
  void forgetLookups() {
    answered = null;
    block = null;
  }

  private void remember(RecentLookups answers, long offset, Found found) {
    answers.put(offset, found);
    if (segment.isRecent(found.position())) {
      recent.onMiss();
    }
    if (found.size() <= ScanMemory.LOOKUP_BYTES) {
      block = null;
    } else if (block == null) {
      block = new IndexBlock(segment.baseOffset());
    }
  }

  /// Among large batches, each has an index entry. One read of a header then finds a batch, where a
  /// walk from the entry before takes three reads.
  ///
  /// @return null unless the batch of the next entry holds `offset`
  private @Nullable Found findIndexed(IndexBlock kept, long offset) throws IOException {
    OffsetIndex.Entry entry = segment.offsetIndex().ceiling(offset, kept);
    if (entry == null || entry.position() < 0) {
      return null;
    }
    ByteBuffer buffer = lookups.take();
    try {
      BatchScanner scanner =
          new BatchScanner(segment.file(), entry.position(), segment.size(), buffer);
      scanner.expectLarge();
      boolean holds =
          scanner.next()
              && scanner.lastOffset() == entry.lastOffset()
              && scanner.baseOffset() <= offset;
      return holds ? new Found(entry.position(), scanner.size()) : null;
    } finally {
      lookups.giveBack(buffer);
    }
  }

  private @Nullable Found findInFiles(long offset) throws IOException {
    ByteBuffer buffer = lookups.take();
    try {
      BatchScanner scanner = scannerFrom(offset, buffer);
      while (segment.corruption().next(scanner)) {
        if (scanner.lastOffset() >= offset) {
          return new Found((int) scanner.position(), scanner.size());
        }
      }
      if (scanner.stop() != BatchScanner.Stop.END) {
        // Whoever took this for the end would go on in the next segment, and skip what is behind.
        throw new DamagedBatchException(segment.path(LogFiles.LOG), scanner.position());
      }
      return null;
    } finally {
      lookups.giveBack(buffer);
    }
  }

  /// The offset after the last whole batch between two positions, or -1 if none is found.
  public long offsetAfter(long from, long to) throws IOException {
    // The last indexed batch may be cut short by `to`; the one before it is whole.
    OffsetIndex index = segment.offsetIndex();
    long start = Math.clamp(index.entry(index.before(to).index() - 1).position(), from, to);
    ByteBuffer buffer = lookups.take();
    try {
      BatchScanner scanner = new BatchScanner(segment.file(), start, to, buffer);
      long next = -1;
      while (scanner.next()) {
        next = scanner.lastOffset() + 1;
      }
      return next;
    } finally {
      lookups.giveBack(buffer);
    }
  }

  /// The position from which a walk comes by every batch that reaches `offset`, and a few before.
  public int before(long offset) throws IOException {
    ByteBuffer buffer = lookups.take();
    try {
      return (int) scannerFrom(offset, buffer).position();
    } finally {
      lookups.giveBack(buffer);
    }
  }

  /// The first batch that holds a timestamp at or above `timestampMs` and reaches `fromOffset`;
  /// null when there is none. Whether a record of it does is for the caller to see.
  public @Nullable Found findTimestamp(long timestampMs, long fromOffset) throws IOException {
    TimeIndex.Entry older = segment.timeIndex().below(timestampMs);
    BatchScanner scanner =
        scannerFrom(
            Math.max(older.offset(), fromOffset), ByteBuffer.allocate(ScanMemory.LOOKUP_BYTES));
    while (segment.corruption().next(scanner)) {
      if (scanner.maxTimestamp() >= timestampMs && scanner.lastOffset() >= fromOffset) {
        return new Found((int) scanner.position(), scanner.size());
      }
    }
    return null;
  }

  /// Whether the few batches before a border hold, from the last indexed one on: what a cut leaves
  /// last tells where the log goes on.
  ///
  /// @param offset that the border stands for
  public boolean holdsBefore(int position, long offset) throws IOException {
    long end = segment.offsetIndex().floor(offset - 1).position();
    BatchScanner batches = segment.scan((int) end, ScanMemory.LOOKUP_BYTES, true);
    while (end < position && segment.corruption().next(batches)) {
      end = batches.position() + batches.size();
    }
    return end >= position;
  }

  /// A scanner at the indexed batch at or before `offset`, not yet moved.
  BatchScanner scannerFrom(long offset, ByteBuffer buffer) throws IOException {
    OffsetIndex.Entry entry = segment.offsetIndex().floor(offset);
    if (entry.position() < 0 || entry.position() > segment.size()) {
      throw new CorruptIndexException(
          segment.baseOffset(),
          segment.offsetIndex().file().path()
              + ": entry "
              + entry.index()
              + " points outside the segment");
    }
    BatchScanner scanner =
        new BatchScanner(segment.file(), entry.position(), segment.size(), buffer);
    CorruptRange corrupt = segment.corruption().at(entry);
    if (corrupt != null) {
      // Not the entry is wrong.
      scanner.seek(corrupt.position());
      return scanner;
    }
    if (entry.index() >= 0 && !(scanner.next() && scanner.lastOffset() == entry.lastOffset())) {
      throw new CorruptIndexException(
          segment.baseOffset(),
          segment.offsetIndex().file().path()
              + ": entry "
              + entry.index()
              + " does not point to a batch");
    }
    scanner.seek(entry.position());
    return scanner;
  }
}
