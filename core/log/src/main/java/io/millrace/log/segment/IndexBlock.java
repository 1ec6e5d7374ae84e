package io.millrace.log.segment;

import static io.millrace.log.segment.OffsetIndex.ENTRY_SIZE;

import io.millrace.log.segment.OffsetIndex.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Entries of an offset index that were read from its file at once.
final class IndexBlock {

  static final int ENTRIES = ScanMemory.LOOKUP_BYTES / ENTRY_SIZE / 2;

  private final long baseOffset;
  private final ByteBuffer entries;

  /// The number in the index of the first entry here.
  private int first;

  private int count;

  /// An empty block with memory of its own.
  IndexBlock(long baseOffset) {
    this(baseOffset, ByteBuffer.allocate(ENTRIES * ENTRY_SIZE));
  }

  /// An empty block in a buffer that is lent for one search.
  IndexBlock(long baseOffset, ByteBuffer entries) {
    this.baseOffset = baseOffset;
    this.entries = entries;
  }

  /// A view of the file's pending entries.
  static IndexBlock ofPending(long baseOffset, IndexFile file) {
    IndexBlock block = new IndexBlock(baseOffset, file.pending());
    block.first = file.entries();
    block.count = file.pendingEntries();
    return block;
  }

  boolean beginsAtOrBelow(long offset) {
    return count > 0 && lastOffset(0) <= offset;
  }

  /// Reads a block of the file, by number. The block is empty after a failure.
  void read(IndexFile file, int number) throws IOException {
    count = 0;
    first = number * ENTRIES;
    int wanted = Math.min(ENTRIES, file.entries() - first);
    file.readFrom(first, entries.clear().limit(wanted * ENTRY_SIZE));
    count = wanted;
  }

  /// Whether an entry here is at or below `offset`, and one is at or above it.
  boolean spans(long offset) {
    return beginsAtOrBelow(offset) && offset <= lastOffset(count - 1);
  }

  /// The last entry at or below `offset`, which must not lie before the block.
  Entry floor(long offset) {
    return entry(floorSlot(offset));
  }

  /// The first entry at or above `offset`, which the block must span.
  Entry ceiling(long offset) {
    int slot = floorSlot(offset);
    return entry(lastOffset(slot) < offset ? slot + 1 : slot);
  }

  private int floorSlot(long offset) {
    int low = 0;
    for (int high = count - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (lastOffset(middle) <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private Entry entry(int slot) {
    return new Entry(
        first + slot, lastOffset(slot), entries.getInt(slot * ENTRY_SIZE + Integer.BYTES));
  }

  private long lastOffset(int slot) {
    return baseOffset + entries.getInt(slot * ENTRY_SIZE);
  }
}
