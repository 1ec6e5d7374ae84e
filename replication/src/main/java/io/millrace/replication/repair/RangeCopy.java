package io.millrace.replication.repair;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.CorruptRange;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// What another replica of a compacted log has for the offsets of a corrupt range, gathered over
/// several fetches. Batches keep their first and last offset when they are compacted, so that none
/// reaches over the range's end.
final class RangeCopy {

  /// The copy is held on the heap.
  private static final int MAX_BYTES = 32 << 20;

  private final CorruptRange range;
  private final ByteArrayOutputStream batches = new ByteArrayOutputStream();
  private final CRC32C crc = new CRC32C();
  private long next;

  RangeCopy(CorruptRange range, long logStartOffset) {
    this.range = range;
    this.next = Math.max(range.firstOffset(), logStartOffset);
  }

  CorruptRange range() {
    return range;
  }

  /// Where to read on.
  long next() {
    return next;
  }

  boolean isComplete() {
    return next >= range.nextOffset();
  }

  /// Takes what was fetched from [#next] on.
  ///
  /// @return false where it cannot be used
  boolean add(ByteBuffer bytes, int from, int length) {
    int end = from + length;
    int at = from;
    for (int size = BatchFraming.sizeAt(bytes, at, end);
        size != BatchFraming.PARTIAL && !isComplete();
        size = BatchFraming.sizeAt(bytes, at, end)) {
      if (size == BatchFraming.MALFORMED || !BatchHeader.holds(bytes, at, size, crc)) {
        return false;
      }
      long last = BatchHeader.lastOffset(bytes, at);
      if (BatchHeader.baseOffset(bytes, at) >= range.nextOffset()) {
        next = range.nextOffset();
      } else if (last >= range.nextOffset() || batches.size() > MAX_BYTES - size) {
        return false;
      } else if (last >= next) {
        byte[] batch = new byte[size];
        bytes.get(at, batch);
        batches.writeBytes(batch);
        next = last + 1;
      }
      at += size;
    }
    return at > from;
  }

  ByteBuffer batches() {
    return ByteBuffer.wrap(batches.toByteArray());
  }
}
