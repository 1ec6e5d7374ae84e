package io.millrace.log.journal;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// What one write and one sync make durable. It is padded to whole blocks, so that no block is
/// written again while an acknowledgement rests on it. Big-endian.
///
/// ```
///  int32  CRC-32C of the rest, without the padding
///  int32  length, without the padding
///  int64  id of the journal
///  int64  sequence, one more than that of the group before
///  an entry a log:
///    uint8  length of the folder's name, then the name
///    int64  base offset of the segment
///    int64  id of the claim
///    int32  position in the segment
///    int32  length of the batches, then the batches
/// ```
final class Group {

  static final int BLOCK_BYTES = 4096;
  static final int MAX_BYTES = 1 << 20;

  private static final int LENGTH = 4;
  private static final int JOURNAL_ID = 8;
  private static final int SEQUENCE = 16;
  private static final int ENTRIES = 24;
  private static final int MAX_ENTRY_HEADER = 1 + 255 + 24;
  private static final byte[] PADDING = new byte[BLOCK_BYTES];

  private final ByteBuffer bytes;
  private final CRC32C crc = new CRC32C();
  private int length = ENTRIES;

  Group(int capacity) {
    bytes = ByteBuffer.allocateDirect(capacity);
  }

  int capacity() {
    return bytes.capacity();
  }

  boolean fits(int batchBytes) {
    return batchBytes <= capacity() - length - MAX_ENTRY_HEADER;
  }

  /// Copies batches from their segment, which is to say from the page cache.
  ///
  /// @return false where they are not what was appended: the log was truncated, or a page is lost
  boolean add(Extent extent) throws IOException {
    Claim claim = extent.claim();
    byte[] name = String.valueOf(claim.folder().getFileName()).getBytes(StandardCharsets.UTF_8);
    bytes.clear().position(length).put((byte) name.length).put(name);
    bytes.putLong(extent.segmentOffset()).putLong(claim.id());
    bytes.putInt(extent.position()).putInt(extent.length());
    int from = bytes.position();
    int end = from + extent.length();
    if (extent.file().readRecent(bytes.limit(end), extent.position()) < extent.length()) {
      return false;
    }
    for (int at = from; at < end; ) {
      int size = BatchFraming.sizeAt(bytes.clear(), at, end);
      if (size <= 0 || !BatchHeader.checksumHolds(bytes, at, size, crc)) {
        return false;
      }
      at += size;
    }
    length = end;
    return true;
  }

  /// The blocks to write. The next [#add] begins another group.
  ByteBuffer seal(long journalId, long sequence) {
    int padded = padded(length);
    bytes.clear().put(length, PADDING, 0, padded - length);
    bytes.putInt(LENGTH, length).putLong(JOURNAL_ID, journalId).putLong(SEQUENCE, sequence);
    bytes.putInt(0, checksum(bytes, length));
    length = ENTRIES;
    return bytes.limit(padded);
  }

  static int padded(int length) {
    return Math.ceilDiv(length, BLOCK_BYTES) * BLOCK_BYTES;
  }

  /// Of the first `length` bytes, but for the checksum's own four.
  static int checksum(ByteBuffer bytes, int length) {
    CRC32C sum = new CRC32C();
    sum.update(bytes.slice(Integer.BYTES, length - Integer.BYTES));
    return (int) sum.getValue();
  }

  /// Whether these blocks begin with a sound group that the header still asks for.
  static boolean isNeeded(ByteBuffer stored, Header header) {
    int length = length(stored);
    return stored.getLong(JOURNAL_ID) == header.id()
        && sequence(stored) >= header.firstSequence()
        && length >= ENTRIES
        && length <= stored.limit()
        && stored.getInt(0) == checksum(stored, length);
  }

  static int length(ByteBuffer stored) {
    return stored.getInt(LENGTH);
  }

  static long sequence(ByteBuffer stored) {
    return stored.getLong(SEQUENCE);
  }

  /// Takes the entries of a stored group.
  @FunctionalInterface
  interface Entries {
    /// @param batches lent
    void on(Claim claim, long segmentOffset, int position, ByteBuffer batches) throws IOException;
  }

  static void read(ByteBuffer stored, Path directory, Entries entries) throws IOException {
    ByteBuffer rest = stored.slice(ENTRIES, length(stored) - ENTRIES);
    while (rest.hasRemaining()) {
      byte[] name = new byte[Byte.toUnsignedInt(rest.get())];
      rest.get(name);
      Path folder = directory.resolve(new String(name, StandardCharsets.UTF_8));
      long segmentOffset = rest.getLong();
      Claim claim = new Claim(folder, rest.getLong());
      int position = rest.getInt();
      int length = rest.getInt();
      entries.on(claim, segmentOffset, position, rest.slice(rest.position(), length));
      rest.position(rest.position() + length);
    }
  }
}
