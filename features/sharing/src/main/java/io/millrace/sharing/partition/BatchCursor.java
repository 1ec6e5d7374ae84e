package io.millrace.sharing.partition;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Iterates over the headers of the complete batches in a slice.
final class BatchCursor {
  private final FileSlice slice;
  private final ByteBuffer buffer;
  private long bufferPosition;
  private long position;
  private int at;
  private int size;
  private long firstOffset;
  private long lastOffset = -1;

  BatchCursor(FileSlice slice, ByteBuffer scratch) {
    this.slice = slice;
    this.buffer = scratch.limit(0);
    this.position = slice.position();
    this.bufferPosition = position;
  }

  /// @param endOffset no batch in the slice reaches this offset
  /// @throws IOException also for an impossible header: offsets have no checksum, and a wrong one
  ///   would look like a compaction gap
  boolean next(long endOffset) throws IOException {
    position += size;
    long remaining = slice.position() + slice.length() - position;
    if (remaining < BatchHeader.MAGIC_END) {
      return false;
    }
    if (position + Math.min(remaining, BatchHeader.SIZE) > bufferPosition + buffer.limit()) {
      // Reading ahead pays only among small batches.
      fill(
          (int)
              Math.min(
                  remaining,
                  size > 0 && size < buffer.capacity() / 4 ? buffer.capacity() : BatchHeader.SIZE));
    }
    at = (int) (position - bufferPosition);
    size = BatchHeader.sizeInBytes(buffer, at);
    require(BatchHeader.hasSaneLength(buffer, at) && (isLegacy() || size >= BatchHeader.SIZE));
    if (size > remaining) {
      return false;
    }
    long previous = lastOffset;
    // Formats before magic 2 store only the last offset.
    firstOffset = isLegacy() ? previous + 1 : BatchHeader.baseOffset(buffer, at);
    lastOffset = BatchHeader.lastOffset(buffer, at);
    require(previous < firstOffset && firstOffset <= lastOffset && lastOffset < endOffset);
    return true;
  }

  private void fill(int bytes) throws IOException {
    bufferPosition = position;
    require(slice.file().read(buffer.clear().limit(bytes), position) == bytes);
  }

  private void require(boolean valid) throws IOException {
    if (!valid) {
      throw new IOException(slice.file().path() + " has no valid batch at position " + position);
    }
  }

  long position() {
    return position;
  }

  int size() {
    return size;
  }

  long firstOffset() {
    return firstOffset;
  }

  long lastOffset() {
    return lastOffset;
  }

  /// Not for formats before magic 2.
  int recordCount() {
    return BatchHeader.recordCount(buffer, at);
  }

  /// Whether compaction has removed records from the batch.
  boolean hasGaps() {
    return !isLegacy() && recordCount() <= lastOffset - firstOffset;
  }

  long maxTimestamp() {
    return BatchHeader.maxTimestamp(buffer, at);
  }

  /// False for transaction markers, batches that compaction has emptied, and batches of the
  /// `aborted` transactions.
  boolean isDeliverable(@Nullable List<AbortedTransaction> aborted) {
    if (isLegacy()) {
      return true;
    }
    if (aborted != null && BatchHeader.isTransactional(buffer, at)) {
      long producerId = BatchHeader.producerId(buffer, at);
      for (AbortedTransaction transaction : aborted) {
        if (transaction.producerId() == producerId
            && transaction.touches(firstOffset, lastOffset + 1)) {
          return false;
        }
      }
    }
    return !BatchHeader.isControl(buffer, at) && recordCount() > 0;
  }

  /// Whether compaction has removed all records from the batch.
  boolean isEmpty() {
    return !isLegacy() && recordCount() == 0;
  }

  private boolean isLegacy() {
    return BatchHeader.magic(buffer, at) < RecordBatch.MAGIC_VALUE_V2;
  }
}
