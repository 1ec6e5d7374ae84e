package io.millrace.log.journal;

import io.millrace.log.format.MalformedFileException;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The first two blocks of a journal: the same header twice, so that one survives a torn write or
/// corruption. Big-endian.
///
/// ```
///  int32  CRC-32C of the rest of the block
///  int32  "MRJL"
///  int32  version: 2 while a needed group begins a segment, otherwise 1
///  int64  id
///  int64  ringBytes
///  int64  firstSequence
/// ```
///
/// @param id random, and in every group: no record that a client wrote passes for a group
/// @param ringBytes what follows the headers
/// @param firstSequence groups before this one are in synced segments, and may be overwritten
/// @param beginsSegments whether a replay may have to create a segment. A release that would skip
///   such entries refuses version 2
record Header(long id, long ringBytes, long firstSequence, boolean beginsSegments) {

  static final int BYTES = 2 * Group.BLOCK_BYTES;

  /// Of a journal that has been replayed.
  static final Header EMPTY = new Header(0, 0, Long.MAX_VALUE, false);

  private static final int MAGIC = 0x4d524a4c;
  private static final int VERSION = 2;

  /// The later of the two copies; null where neither holds.
  static @Nullable Header read(DiskFile file) throws IOException {
    Header latest = null;
    for (int at = 0; at < BYTES; at += Group.BLOCK_BYTES) {
      ByteBuffer block = ByteBuffer.allocate(Group.BLOCK_BYTES);
      file.read(block, at);
      block.clear();
      if (block.getInt() != Group.checksum(block, Group.BLOCK_BYTES) || block.getInt() != MAGIC) {
        continue;
      }
      int version = block.getInt();
      if (version < 1 || version > VERSION) {
        throw new MalformedFileException(
            file.path(),
            "version "
                + version
                + " is unknown. Start the release that wrote it, and stop it cleanly");
      }
      Header copy =
          new Header(block.getLong(), block.getLong(), block.getLong(), version == VERSION);
      if (latest == null || copy.firstSequence > latest.firstSequence) {
        latest = copy;
      }
    }
    return latest;
  }

  /// Writes and syncs one copy after the other. Blocks.
  void write(DiskFile file) throws IOException {
    for (int copy = 0; copy < 2; copy++) {
      writeCopy(file, copy);
      file.sync();
    }
  }

  void writeCopy(DiskFile file, int copy) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(Group.BLOCK_BYTES);
    block.putInt(0).putInt(MAGIC).putInt(beginsSegments ? VERSION : 1);
    block.putLong(id).putLong(ringBytes).putLong(firstSequence);
    block.putInt(0, Group.checksum(block, Group.BLOCK_BYTES));
    file.write(block.clear(), (long) copy * Group.BLOCK_BYTES);
  }
}
