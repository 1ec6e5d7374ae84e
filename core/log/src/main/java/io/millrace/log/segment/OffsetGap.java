package io.millrace.log.segment;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Offsets that are missing between two segments. Without a manifest, this is the only evidence of
/// a lost or shortened file.
///
/// @param baseOffset of the lost segment, or of the one that ends within a batch
/// @param transactional whether the adjacent segments contain transactions
public record OffsetGap(long baseOffset, boolean transactional) {

  private static final int BUFFER_BYTES = 1 << 14;

  /// Reads the last batches of `before`, and all headers of both segments if offsets are missing.
  /// Blocks.
  ///
  /// @return null if there is no gap, or if either segment looks compacted or corrupt
  public static @Nullable OffsetGap between(Segment before, Segment after) throws IOException {
    long end = endOffset(before);
    if (end >= after.baseOffset() || after.baseOffset() - end > Integer.MAX_VALUE) {
      return null;
    }
    boolean transactional = false;
    boolean shortened = false;
    for (Segment segment : List.of(before, after)) {
      BatchScanner batch = segment.scan(0, BUFFER_BYTES, false);
      for (long next = segment.baseOffset(); batch.next(); next = batch.lastOffset() + 1) {
        if (batch.magic() < 2
            || batch.baseOffset() != next
            || BatchHeader.recordCount(batch.header(), batch.at()) <= batch.lastOffset() - next) {
          return null;
        }
        transactional |= BatchHeader.isTransactional(batch.header(), batch.at());
      }
      if (segment == before) {
        shortened = batch.stop() != BatchScanner.Stop.END;
        if (shortened && isCorrupt(before, batch, after.baseOffset())) {
          return null;
        }
      }
    }
    return new OffsetGap(shortened ? before.baseOffset() : end, transactional);
  }

  /// A corrupt length also points beyond the file, but intact batches follow or its checksum holds.
  private static boolean isCorrupt(Segment segment, BatchScanner stopped, long limitOffset)
      throws IOException {
    var recovery = new SegmentRecovery(segment, ByteBuffer.allocate(BUFFER_BYTES), 0);
    recovery.findDamage(limitOffset);
    return recovery.nextOffset() < limitOffset
        || FlushedTail.isCorrupt(
            segment.file(), stopped.position(), segment.size(), stopped.stop());
  }

  /// [Long#MAX_VALUE] if the last batches are corrupt.
  private static long endOffset(Segment segment) throws IOException {
    int position;
    try {
      position = segment.search().before(Long.MAX_VALUE);
    } catch (CorruptIndexException _) {
      position = 0;
    }
    BatchScanner batch = segment.scan(position, BUFFER_BYTES, true);
    long end = segment.baseOffset();
    while (batch.next()) {
      end = batch.lastOffset() + 1;
    }
    return batch.stop() == BatchScanner.Stop.INVALID ? Long.MAX_VALUE : end;
  }
}
