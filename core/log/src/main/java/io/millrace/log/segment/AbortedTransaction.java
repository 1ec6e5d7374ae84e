package io.millrace.log.segment;

import java.nio.ByteBuffer;

/// One entry of the transaction index: records of `producerId` in `[firstOffset, lastOffset]` were
/// aborted.
///
/// @param lastOffset offset of the abort marker
/// @param lastStableOffset of the log when the marker was appended
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {

  /// Bytes of an entry in [TransactionIndex]'s file.
  public static final int BYTES = 34;

  public static AbortedTransaction read(ByteBuffer index, int at) {
    return new AbortedTransaction(
        index.getLong(at + 2),
        index.getLong(at + 10),
        index.getLong(at + 18),
        index.getLong(at + 26));
  }

  public void write(ByteBuffer index) {
    index.putShort((short) 0).putLong(producerId).putLong(firstOffset);
    index.putLong(lastOffset).putLong(lastStableOffset);
  }

  /// Whether a record or the marker lies in `[startOffset, endOffset)`.
  public boolean touches(long startOffset, long endOffset) {
    return lastOffset >= startOffset && firstOffset < endOffset;
  }
}
