package io.millrace.log.segment;

import io.millrace.log.format.LogFiles;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A file of entries of equal size, read and appended by entry number. Opened when first needed.
/// The newest entries are *pending*: they wait in memory until [#WRITTEN_TOGETHER] are there or a
/// flush writes them, and longer if the disk is full.
///
/// Kafka preallocates an active index with zeros and trims it when the segment is closed; ours are
/// always exactly as long as their entries. A file that Kafka left in a crash ends in zeros, which
/// no entry is: [#trimPadding] cuts them.
final class IndexFile {

  /// Half a gigabyte of batches has so many entries.
  private static final long SURELY_ALLOCATED = 1 << 20;

  static final int WRITTEN_TOGETHER = 128;

  private static final ByteBuffer NO_ENTRIES = ByteBuffer.allocate(0);

  private final Disk disk;
  private final int entrySize;
  private final long baseOffset;
  private final String suffix;

  /// Shared by all files of the log. Paths of their own would take a fifth of an idle log's memory.
  private Path dir;

  private @Nullable DiskFile file;

  /// Whether the open file had other names when it was opened.
  private boolean readOnly;

  private int entries;

  /// From 0 to its position.
  private ByteBuffer pending = NO_ENTRIES;

  /// A flush's write of the first pending entries.
  private @Nullable DeferredWrite deferred;

  /// Counts changes to the file, so that a flush syncs it only after one.
  private int version;

  private int syncedVersion = -1;

  /// @param entries how many entries the file is known to hold
  IndexFile(Disk disk, Path dir, long baseOffset, String suffix, int entrySize, int entries) {
    this.disk = disk;
    this.dir = dir;
    this.baseOffset = baseOffset;
    this.suffix = suffix;
    this.entrySize = entrySize;
    this.entries = entries;
  }

  Path path() {
    return LogFiles.file(dir, baseOffset, suffix);
  }

  Path dir() {
    return dir;
  }

  /// Without the pending ones.
  int entries() {
    return entries;
  }

  int pendingEntries() {
    return pending.position() / entrySize;
  }

  int allEntries() {
    return entries + pendingEntries();
  }

  /// For absolute reads.
  ByteBuffer pending() {
    return pending;
  }

  DiskFile file() throws IOException {
    DiskFile open = file;
    if (open == null) {
      Path path = path();
      readOnly = disk.isShared(path);
      open = readOnly ? disk.openForRead(path) : disk.open(path);
      file = open;
    }
    return open;
  }

  /// A file that has other names is replaced by a copy.
  private DiskFile writableFile() throws IOException {
    closeIfReadOnly();
    if (file == null) {
      file = disk.open(path());
      readOnly = false;
    }
    return file;
  }

  private void closeIfReadOnly() {
    if (readOnly) {
      close();
    }
  }

  /// Reads entry `index` into `entry[0, entrySize)`.
  void read(int index, ByteBuffer entry) throws IOException {
    entry.clear().limit(entrySize);
    if (index >= entries && index < allEntries()) {
      entry.put(0, pending, (index - entries) * entrySize, entrySize);
    } else {
      readFrom(index, entry);
    }
  }

  /// Fills `entries`, empty so far, with what the file has from entry `index` on.
  void readFrom(int index, ByteBuffer entries) throws IOException {
    if (!fill(index, entries)) {
      String message = path() + ": ends before " + entries.limit() + " bytes of " + index;
      // Rebuilding a transaction index takes more than the segment's batches.
      throw suffix.equals(LogFiles.TRANSACTION_INDEX)
          ? new IOException(message)
          : new CorruptIndexException(baseOffset, message);
    }
  }

  /// As [#readFrom].
  ///
  /// @return false where the file ends before
  boolean fill(int index, ByteBuffer entries) throws IOException {
    long at = (long) index * entrySize;
    while (entries.hasRemaining()) {
      if (file().read(entries, at + entries.position()) <= 0) {
        return false;
      }
    }
    return true;
  }

  /// Another file has taken the name of this one, after [#settle].
  void replaced(int nowEntries) {
    pending = NO_ENTRIES;
    close();
    entries = nowEntries;
    version++;
  }

  /// The buffer into which the caller puts one more entry.
  ByteBuffer nextEntry() {
    if (!pending.hasRemaining()) {
      ByteBuffer larger = ByteBuffer.allocate(Math.max(8 * entrySize, 2 * pending.capacity()));
      pending = larger.put(pending.array());
    }
    return pending;
  }

  /// Writes after every `count` entries, unless a flush is about to or the disk is full.
  void maybeWrite(int count) throws IOException {
    if (pendingEntries() % count == 0 && (deferred == null || !deferred.isPending())) {
      try {
        write();
      } catch (ShortageException _) {
        // They stay pending: the batches that they lead to are in the log.
      }
    }
  }

  /// Writes the pending entries.
  void write() throws IOException {
    settle();
    if (pending.position() > 0) {
      version++;
      write(writableFile(), pending.slice(0, pending.position()), (long) entries * entrySize);
      onWritten(pendingEntries());
    }
  }

  static void write(DiskFile file, ByteBuffer entries, long end) throws IOException {
    try {
      file.write(entries, end);
    } catch (ShortageException e) {
      // A partial or late write would otherwise outlive a truncation of its batches.
      file.truncate(end);
      throw e;
    }
  }

  private void onWritten(int count) {
    entries += count;
    pending.flip().position(count * entrySize).compact();
  }

  /// Hands the pending entries and the open file to a full flush, if there is anything to do.
  void prepareFlush(List<IndexFlush> flushes) {
    if (deferred != null) {
      deferred.complete();
    }
    int count = pendingEntries();
    if (count == 0 && syncedVersion == version && file == null) {
      return;
    }
    int flushed = ++version;
    closeIfReadOnly();
    IndexFlush flush = new IndexFlush(disk, path(), file, () -> syncedVersion = flushed);
    flushes.add(flush);
    file = null;
    if (count > 0) {
      deferred =
          flush.add(
              ByteBuffer.wrap(Arrays.copyOf(pending.array(), pending.position())),
              (long) entries * entrySize,
              state -> {
                deferred = null;
                if (state == DeferredWrite.State.WRITTEN) {
                  // The write has replaced a shared file.
                  closeIfReadOnly();
                  onWritten(count);
                }
              });
    }
  }

  /// Must precede every change to the file or its name.
  void settle() throws IOException {
    if (deferred != null) {
      deferred.settle();
    }
  }

  /// Keeps the first `count` entries, pending ones included.
  void truncate(int count) throws IOException {
    settle();
    if (count < entries) {
      version++;
      writableFile().truncate((long) count * entrySize);
      entries = count;
      pending = NO_ENTRIES;
    }
    if (count < allEntries()) {
      pending.position((count - entries) * entrySize);
    }
  }

  /// Cuts a partial entry off the file's end.
  void trim() throws IOException {
    settle();
    if (file().size() != (long) entries * entrySize) {
      version++;
      writableFile().truncate((long) entries * entrySize);
    }
  }

  /// Whether Kafka had it open last: it is as long as Kafka makes it, and ends with zeros. Shorter
  /// ones that end so, or with a part of an entry, are ours, and a power failure took their ends.
  ///
  /// @param segmentIndexBytes what Kafka allocates, in whole entries; also believed is what is long
  ///   enough for another setting than today's
  boolean isPadded(int segmentIndexBytes) throws IOException {
    if (entries < Math.min(segmentIndexBytes, SURELY_ALLOCATED) / entrySize) {
      // So a start after a kill opens no index file for this.
      return false;
    }
    long size = file().size();
    boolean allocated =
        size == segmentIndexBytes / entrySize * (long) entrySize || size >= SURELY_ALLOCATED;
    if (!allocated || size < entrySize) {
      return false;
    }
    ByteBuffer last = ByteBuffer.allocate(entrySize);
    read((int) (size / entrySize) - 1, last);
    return isZero(last);
  }

  /// Drops all-zero entries at the end; what remains is cut to whole entries.
  void trimPadding() throws IOException {
    long size = file().size();
    int whole = (int) (size / entrySize);
    ByteBuffer entry = ByteBuffer.allocate(entrySize);
    // The first zero entry: padding is one run of zeros, so the border can be searched.
    int low = 0;
    int high = whole;
    while (low < high) {
      int middle = (low + high) >>> 1;
      read(middle, entry);
      if (isZero(entry)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    entries = low;
    trim();
  }

  private boolean isZero(ByteBuffer entry) {
    for (int i = 0; i < entrySize; i++) {
      if (entry.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  /// The folder was renamed.
  void moved(Path to) {
    dir = to;
    if (file != null) {
      file.renamed(path());
    }
  }

  boolean isOpen() {
    return file != null;
  }

  @Nullable DiskFile openFile() {
    return file;
  }

  void close() {
    if (pending.position() == 0) {
      pending = NO_ENTRIES;
    }
    if (file != null) {
      file.release();
      file = null;
    }
  }
}
