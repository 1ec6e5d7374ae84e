package io.millrace.log.segment;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Where batches lie: a sparse map from offsets to positions in the segment's file, one entry per
/// `index.interval.bytes`, roughly.
///
/// File (`.index`), big-endian: entries of 8 bytes, the last offset of a batch less the segment's
/// base offset (4) and the position of that batch (4), both growing strictly. The first batch never
/// has an entry, so no entry is all zero.
public final class OffsetIndex {

  static final int ENTRY_SIZE = 8;

  private final long baseOffset;
  private final IndexFile file;
  private final ScanMemory lookups;

  /// Offsets of the first entries of blocks, as far as searches came by them; 0 for not yet, which
  /// no entry has.
  private int[] blockOffsets = new int[0];

  OffsetIndex(Disk disk, Path dir, long baseOffset, int entries, ScanMemory lookups) {
    this.baseOffset = baseOffset;
    this.file = new IndexFile(disk, dir, baseOffset, LogFiles.OFFSET_INDEX, ENTRY_SIZE, entries);
    this.lookups = lookups;
  }

  /// An entry found, in terms of the log: or "from the segment's start" when there is none.
  ///
  /// @param index of the entry, -1 for the segment's start
  /// @param lastOffset of the batch at `position`; meaningless for the segment's start
  record Entry(int index, long lastOffset, int position) {
    static final Entry SEGMENT_START = new Entry(-1, -1, 0);
  }

  IndexFile file() {
    return file;
  }

  /// The file once more, open, to be read without the guard of its log.
  OffsetIndex reopened(Disk disk) throws IOException {
    OffsetIndex same = unopened(disk);
    same.file.file();
    return same;
  }

  /// The same, opened when it is read.
  OffsetIndex unopened(Disk disk) {
    return new OffsetIndex(disk, file.dir(), baseOffset, file.entries(), lookups);
  }

  /// The file of `other` has taken the name of this one's. It holds all entries of that index.
  void replacedBy(OffsetIndex other) {
    file.replaced(other.file.entries());
    blockOffsets = new int[0];
  }

  public int entries() {
    return file.allEntries();
  }

  boolean isFull(int maxBytes) {
    return entries() >= maxBytes / ENTRY_SIZE;
  }

  /// Adds an entry for the batch that ends with `lastOffset`.
  void append(long lastOffset, int position) throws IOException {
    file.nextEntry().putInt((int) (lastOffset - baseOffset)).putInt(position);
    file.maybeWrite(IndexFile.WRITTEN_TOGETHER);
  }

  /// The entry with the largest offset at or below `offset`.
  Entry floor(long offset) throws IOException {
    IndexBlock pending = IndexBlock.ofPending(baseOffset, file);
    return pending.beginsAtOrBelow(offset) ? pending.floor(offset) : floorInFile(offset);
  }

  /// The first entry at or above `offset`; null where it waits in memory, or may begin a block.
  ///
  /// @param kept from the search before, and read anew unless it spans the offset. The index may
  ///   have been mended since, so the entry is only a hint.
  @Nullable Entry ceiling(long offset, IndexBlock kept) throws IOException {
    if (!kept.spans(offset)) {
      int number = blockOf(offset);
      if (number < 0) {
        return null;
      }
      kept.read(file, number);
    }
    return kept.spans(offset) ? kept.ceiling(offset) : null;
  }

  /// One read of the file, where a plain search has some sixteen.
  private Entry floorInFile(long offset) throws IOException {
    int number = blockOf(offset);
    if (number < 0) {
      return Entry.SEGMENT_START;
    }
    ByteBuffer entries = lookups.take();
    try {
      IndexBlock block = new IndexBlock(baseOffset, entries);
      block.read(file, number);
      return block.floor(offset);
    } finally {
      lookups.giveBack(entries);
    }
  }

  /// The number of the last block that begins at or below `offset`, or -1. The first entries of
  /// blocks tell, and are remembered.
  private int blockOf(long offset) throws IOException {
    int count = file.entries();
    int block = -1;
    for (int high = (count - 1) / IndexBlock.ENTRIES; count > 0 && block < high; ) {
      int middle = (block + high + 1) >>> 1;
      if (firstOffset(middle) <= offset - baseOffset) {
        block = middle;
      } else {
        high = middle - 1;
      }
    }
    return block;
  }

  private int firstOffset(int block) throws IOException {
    if (block >= blockOffsets.length) {
      blockOffsets = Arrays.copyOf(blockOffsets, Math.max(block + 1, blockOffsets.length * 2));
    }
    if (blockOffsets[block] == 0) {
      ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
      file.read(block * IndexBlock.ENTRIES, entry);
      blockOffsets[block] = entry.getInt(0);
    }
    return blockOffsets[block];
  }

  /// The last entry before `position`.
  Entry before(long position) throws IOException {
    Entry found = Entry.SEGMENT_START;
    for (int high = entries() - 1; found.index() < high; ) {
      Entry middle = entry((found.index() + high + 1) >>> 1);
      if (middle.position() < position) {
        found = middle;
      } else {
        high = middle.index() - 1;
      }
    }
    return found;
  }

  /// Entry by number; -1 gives the segment's start.
  Entry entry(int index) throws IOException {
    if (index < 0) {
      return Entry.SEGMENT_START;
    }
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    file.read(index, entry);
    return new Entry(index, baseOffset + entry.getInt(0), entry.getInt(4));
  }

  Entry last() throws IOException {
    return entry(entries() - 1);
  }

  /// Keeps the first `count` entries.
  void truncate(int count) throws IOException {
    file.settle();
    if (count < file.entries()) {
      blockOffsets = new int[0];
    }
    file.truncate(count);
  }

  /// How many of the first `limit` entries are in order and point below `position`: offsets and
  /// positions grow strictly, from above the segment's start.
  int plausibleEntries(int limit, long position) throws IOException {
    DiskFile open = file.file();
    int count = Math.min(limit, file.entries());
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(count, 4096) * ENTRY_SIZE);
    int lastOffset = -1;
    int lastPosition = 0;
    for (int done = 0; done < count; ) {
      chunk.clear().limit(Math.min(count - done, 4096) * ENTRY_SIZE);
      while (chunk.hasRemaining()
          && open.read(chunk, (long) done * ENTRY_SIZE + chunk.position()) > 0) {}
      int got = chunk.position() / ENTRY_SIZE;
      for (int i = 0; i < got; i++) {
        int offset = chunk.getInt(i * ENTRY_SIZE);
        int at = chunk.getInt(i * ENTRY_SIZE + 4);
        if (offset <= lastOffset || at <= lastPosition || at >= position) {
          return done + i;
        }
        lastOffset = offset;
        lastPosition = at;
      }
      if (got == 0) {
        return done;
      }
      done += got;
    }
    return count;
  }
}
