package io.millrace.log.journal;

import static io.millrace.runtime.Invariant.check;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A journal that is being written: a ring of [Group]s in a file that was filled with zeros once. A
/// sync of such a file changes no metadata, so it waits for the device alone.
///
/// One thread at a time. Methods that throw wait for the device.
public final class Journal {

  public static final String FILE = ".millrace_journal";

  /// The smallest ring.
  public static final int MIN_BYTES = 16 * Group.BLOCK_BYTES;

  private static final String UNFINISHED = FILE + ".tmp";

  /// The zeros are synced in pieces, since acknowledgements wait for the same device.
  private static final int FILL_SYNC_BYTES = 4 << 20;

  /// Commits wait for one step of a wipe at most.
  private static final int WIPE_BYTES = 256 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(WIPE_BYTES);

  private final DiskFile file;
  private final long id;
  private final long ringBytes;
  private final Group group;
  private Header header;
  private long sequence;

  /// The latest group with the first batch of a segment.
  private long lastBeginning = -1;

  // Both count bytes since the file was made. Groups between them are needed.
  private long tail;
  private long head;

  // The same count. Free space between them may hold records that must be overwritten.
  private long wipedBelow;
  private long wipeEnd;

  private Journal(DiskFile file, long id, long ringBytes) {
    this.file = file;
    this.id = id;
    this.ringBytes = ringBytes;
    this.header = new Header(id, ringBytes, 0, false);
    this.group = new Group(Group.padded((int) Math.min(Group.MAX_BYTES, ringBytes / 4)));
  }

  /// Makes the file, durably, in the place of one that has been replayed.
  ///
  /// @param id random
  /// @param bytes of the ring; [#MIN_BYTES] at least for a journal that takes entries
  public static Journal create(Disk disk, Path directory, long id, long bytes) throws IOException {
    long ringBytes = bytes / MIN_BYTES * MIN_BYTES;
    DiskFile file = disk.open(directory.resolve(UNFINISHED));
    try {
      for (long filled = 0; filled < ringBytes; ) {
        file.write(ZEROS.slice(0, MIN_BYTES), Header.BYTES + filled);
        filled += MIN_BYTES;
        if (filled % FILL_SYNC_BYTES == 0) {
          file.sync();
        }
      }
      new Header(id, ringBytes, 0, false).write(file);
      disk.rename(file.path(), directory.resolve(FILE));
      file.renamed(directory.resolve(FILE));
      disk.syncDirectory(directory);
      return new Journal(file, id, ringBytes);
    } catch (IOException e) {
      file.release();
      disk.delete(directory.resolve(UNFINISHED));
      throw e;
    }
  }

  /// Leaves only the headers, which tell the next start that logs were synced here.
  public static void createWithoutRing(Disk disk, Path directory) throws IOException {
    if (!disk.exists(directory.resolve(FILE))) {
      create(disk, directory, 0, 0).close();
    }
  }

  /// Voids all entries of a journal that has been replayed, and gives its room back. The headers
  /// stay: a claim without any journal means a loss.
  public static void empty(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(UNFINISHED))) {
      disk.delete(directory.resolve(UNFINISHED));
    }
    if (disk.exists(directory.resolve(FILE))) {
      DiskFile file = disk.open(directory.resolve(FILE));
      try {
        Header.EMPTY.write(file);
        file.truncate(Header.BYTES);
      } finally {
        file.release();
      }
    }
  }

  public long ringBytes() {
    return ringBytes;
  }

  /// Bytes that may not be overwritten yet.
  public long usedBytes() {
    return head - tail;
  }

  /// Whether the group under way has room for any extent that [#add] takes.
  public boolean takesMore() {
    return group.fits(maxExtentBytes());
  }

  /// So that a group has room for several logs.
  private int maxExtentBytes() {
    return group.capacity() / 4;
  }

  /// Adds an extent to the group under way, which [#takesMore].
  ///
  /// @return false where the log has to sync its segment: the extent is large, or the ring is full
  public boolean add(Extent extent) throws IOException {
    boolean added =
        extent.length() > 0
            && extent.length() <= maxExtentBytes()
            && hasRoom()
            && group.add(extent);
    if (added && extent.position() == 0) {
      lastBeginning = sequence;
    }
    return added;
  }

  /// J4.
  private boolean hasRoom() {
    return usedBytes() + group.capacity() <= ringBytes;
  }

  /// Makes the group under way durable.
  ///
  /// @return the bytes written
  /// @throws ShortageException where a file system that never overwrites in place is full. The
  ///   group is dropped, and the journal stays usable.
  public int commit() throws IOException {
    ByteBuffer blocks = group.seal(id, sequence);
    int length = blocks.remaining();
    check(usedBytes() + length <= ringBytes, "J4: a commit overwrites a group that is needed");
    check(head % ringBytes + length <= ringBytes, "J9: a group wraps around");
    if (lastBeginning == sequence && !header.beginsSegments()) {
      Header raised = new Header(id, ringBytes, header.firstSequence(), true);
      raised.writeCopy(file, 0);
      header = raised;
    }
    file.write(blocks, Header.BYTES + head % ringBytes);
    file.sync();
    sequence++;
    head += length;
    long beforeEnd = ringBytes - head % ringBytes;
    if (beforeEnd < group.capacity()) {
      // No group wraps around.
      head += beforeEnd;
    }
    return length;
  }

  /// A place between two groups.
  public record Mark(long sequence, long bytes) {}

  /// Behind all that is committed.
  public Mark mark() {
    return new Mark(sequence, head);
  }

  /// The segments of all groups before the mark are synced: their room may be used again.
  public void trim(Mark mark) throws IOException {
    check(tail <= mark.bytes() && mark.bytes() <= head, "J4: a trim outside the used space");
    Header trimmed = new Header(id, ringBytes, mark.sequence(), lastBeginning >= mark.sequence());
    trimmed.write(file);
    header = trimmed;
    tail = mark.bytes();
  }

  /// Has [#wipe] overwrite all that was committed so far. That takes a further lap, because the
  /// next groups may skip the end of the ring.
  public void requestWipe() {
    wipeEnd = head + ringBytes;
  }

  /// Overwrites the next part of the trimmed space with zeros, if that was requested.
  ///
  /// @return false if nothing is left to do before the next trim
  public boolean wipe() throws IOException {
    long from = Math.max(wipedBelow, head - ringBytes);
    long position = from % ringBytes;
    long length =
        Math.min(Math.min(tail, wipeEnd) - from, Math.min(WIPE_BYTES, ringBytes - position));
    if (length <= 0) {
      return false;
    }
    file.write(ZEROS.slice(0, (int) length), Header.BYTES + position);
    file.sync();
    wipedBelow = from + length;
    return true;
  }

  public void close() {
    file.release();
  }
}
