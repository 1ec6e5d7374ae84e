package io.millrace.log.segment;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The transactions whose abort marker lies in this segment. The file appears with the first one.
///
/// File (`.txnindex`), big-endian: entries of 34 bytes in the order of their markers: version 0
/// (2), producer id (8), first offset (8), offset of the marker (8), last stable offset when the
/// marker was appended (8).
public final class TransactionIndex {

  static final int ENTRY_SIZE = AbortedTransaction.BYTES;

  private static final int BLOCK_ENTRIES = 4096 / ENTRY_SIZE;

  private final IndexFile file;
  private boolean exists;

  TransactionIndex(Disk disk, Path dir, long baseOffset, int entries, boolean exists) {
    this.file =
        new IndexFile(disk, dir, baseOffset, LogFiles.TRANSACTION_INDEX, ENTRY_SIZE, entries);
    this.exists = exists;
  }

  IndexFile file() {
    return file;
  }

  /// Another file has taken the name of this one.
  void replaced(int entries) {
    file.replaced(entries);
    exists = true;
  }

  boolean exists() {
    return exists || file.entries() > 0;
  }

  void append(AbortedTransaction aborted) throws IOException {
    aborted.write(file.nextEntry());
    file.maybeWrite(1);
  }

  /// Adds to `found` the transactions that touch `[startOffset, endOffset)`.
  ///
  /// @return whether later segments need not be asked
  boolean collect(long startOffset, long endOffset, List<AbortedTransaction> found)
      throws IOException {
    int stored = file.entries();
    int first = searchStart(startOffset);
    ByteBuffer block = ByteBuffer.allocate(Math.min(BLOCK_ENTRIES, stored - first) * ENTRY_SIZE);
    for (int i = first; i < file.allEntries(); i++) {
      int slot = (i - first) % BLOCK_ENTRIES;
      if (slot == 0 && i < stored) {
        file.readFrom(i, block.clear().limit(Math.min(BLOCK_ENTRIES, stored - i) * ENTRY_SIZE));
      }
      AbortedTransaction aborted =
          i < stored
              ? AbortedTransaction.read(block, slot * ENTRY_SIZE)
              : AbortedTransaction.read(file.pending(), (i - stored) * ENTRY_SIZE);
      if (aborted.touches(startOffset, endOffset)) {
        found.add(aborted);
      }
      if (aborted.lastStableOffset() >= endOffset) {
        return true;
      }
    }
    return false;
  }

  /// An entry at most one block before the first marker at or above `offset`. The first probe is
  /// the last block, because most consumers read the tail.
  private int searchStart(long offset) throws IOException {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    int low = 0;
    int high = file.entries();
    for (int probe = high - BLOCK_ENTRIES; high - low > BLOCK_ENTRIES; probe = (low + high) >>> 1) {
      AbortedTransaction probed = entry(probe, entry);
      // A zeroed entry must not hide the entries before it.
      if (probed.firstOffset() < probed.lastOffset() && probed.lastOffset() < offset) {
        low = probe;
      } else {
        high = probe;
      }
    }
    return low;
  }

  /// Drops the entries whose marker lies at or above `offset`, and with them what is no entry:
  /// after a power failure the file may be as long as it was, with zeros where its end has been.
  void truncateTo(long offset) throws IOException {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    file.settle();
    exists = exists();
    int keep = 0;
    long last = -1;
    while (keep < file.allEntries()) {
      AbortedTransaction next = entry(keep, entry);
      boolean isEntry = next.lastOffset() > last && next.lastOffset() > next.firstOffset();
      if (!isEntry || next.lastOffset() >= offset) {
        break;
      }
      last = next.lastOffset();
      keep++;
    }
    file.truncate(keep);
    if (exists) {
      file.trim();
    }
  }

  private AbortedTransaction entry(int index, ByteBuffer entry) throws IOException {
    file.read(index, entry);
    return AbortedTransaction.read(entry, 0);
  }
}
