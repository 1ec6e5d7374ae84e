package io.millrace.simulation.cluster;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.journal.Journal;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/// Reads and corrupts a journal on a virtual disk, independently of the production reader.
public final class JournalFile {

  private static final int BLOCK = 4096;
  private static final int HEADER_BLOCKS = 2;

  // Positions in the file's header.
  private static final int ID = 12;
  private static final int RING_BYTES = 20;
  private static final int FIRST_SEQUENCE = 28;

  // Positions in a group.
  private static final int LENGTH = 4;
  private static final int GROUP_ID = 8;
  private static final int SEQUENCE = 16;
  private static final int ENTRIES = 24;

  /// Segment offset, claim id and position of an entry.
  private static final int ENTRY_TARGET_BYTES = 20;

  private final VirtualDisk disk;
  private final Path path;

  /// The block of the last match. The next one is usually just behind it.
  private int cursor;

  JournalFile(VirtualDisk disk, Path path) {
    this.disk = disk;
    this.path = path;
  }

  /// Whether an untrimmed group has an entry of this folder that ends at the offset.
  boolean hasEntry(String folder, long endOffset) {
    ByteBuffer header = read(0, FIRST_SEQUENCE + Long.BYTES);
    int blocks = blocks(header);
    for (int i = 0; i < blocks; i++) {
      int block = (cursor + i) % blocks;
      ByteBuffer group = read(HEADER_BLOCKS + block, ENTRIES);
      if (isUntrimmed(group, header)
          && hasEntry(read(HEADER_BLOCKS + block, group.getInt(LENGTH)), folder, endOffset)) {
        cursor = block;
        return true;
      }
    }
    return false;
  }

  private static boolean hasEntry(ByteBuffer group, String folder, long endOffset) {
    for (group.position(ENTRIES); group.hasRemaining(); ) {
      byte[] name = new byte[Byte.toUnsignedInt(group.get())];
      group.get(name);
      int length = group.position(group.position() + ENTRY_TARGET_BYTES).getInt();
      int end = group.position() + length;
      long next = -1;
      for (int at = group.position(); at < end; at += BatchHeader.sizeInBytes(group, at)) {
        next = BatchHeader.lastOffset(group, at) + 1;
      }
      if (next == endOffset && folder.equals(new String(name, StandardCharsets.UTF_8))) {
        return true;
      }
      group.position(end);
    }
    return false;
  }

  /// Corrupts every journal on the disk, in a way that `choice` selects.
  public static DiskChange corruption(int choice) {
    return disk -> {
      for (Path file : disk.filesBelow(Path.of("/"))) {
        if (file.endsWith(Journal.FILE)) {
          new JournalFile(disk, file).corrupt(choice);
        }
      }
    };
  }

  private void corrupt(int choice) throws IOException {
    switch (choice % 4) {
      case 0 -> DiskChange.delete(path).apply(disk);
      case 1 -> {
        flip(0);
        flip(1);
      }
      default -> corruptGroup(choice / 4);
    }
  }

  /// Spares the last two groups: corruption in the last complete one looks like a torn write.
  private void corruptGroup(int choice) throws IOException {
    ByteBuffer header = read(0, FIRST_SEQUENCE + Long.BYTES);
    TreeMap<Long, Integer> groups = new TreeMap<>();
    for (int block = HEADER_BLOCKS; block < HEADER_BLOCKS + blocks(header); block++) {
      ByteBuffer group = read(block, ENTRIES);
      if (isUntrimmed(group, header)) {
        groups.put(group.getLong(SEQUENCE), block);
      }
    }
    if (groups.size() > 2) {
      flip(List.copyOf(groups.values()).get(choice % (groups.size() - 2)));
    }
  }

  private void flip(int block) throws IOException {
    disk.flipBit(path, ((long) block * BLOCK + ENTRIES) * Byte.SIZE);
  }

  private static int blocks(ByteBuffer header) {
    return header.hasRemaining() ? (int) (header.getLong(RING_BYTES) / BLOCK) : 0;
  }

  private static boolean isUntrimmed(ByteBuffer group, ByteBuffer header) {
    return group.hasRemaining()
        && group.getLong(GROUP_ID) == header.getLong(ID)
        && group.getLong(SEQUENCE) >= header.getLong(FIRST_SEQUENCE);
  }

  private ByteBuffer read(int block, int length) {
    return ByteBuffer.wrap(disk.peek(path, block * BLOCK, length));
  }
}
