package io.millrace.tiering.read;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.ThreadBuffer;
import io.millrace.tiering.host.Scratch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Whole batches of a remote segment in a file of the cache, with a sparse index in memory.
///
/// @param blocks of batches, in order
/// @param transactional whether any batch belongs to a transaction
record Piece(DiskFile file, int size, List<Block> blocks, boolean transactional) {

  /// A lookup reads the headers of so many bytes.
  private static final int BLOCK_BYTES = 32 << 10;

  private static final ThreadBuffer HEADERS = ThreadBuffer.direct(4 << 10);
  private static final ThreadBuffer BATCHES = ThreadBuffer.direct(128 << 10);

  /// @param endOffset the first offset behind its batches
  /// @param timestampMs the largest of its batches
  record Block(int position, long endOffset, long timestampMs) {}

  /// Where a batch lies.
  record Found(int position, int size, long endOffset) {}

  /// Indexes what was downloaded. Blocks.
  ///
  /// @param verify whether checksums are compared, for a store without its own
  static Piece scan(DiskFile file, int size, boolean verify) throws IOException {
    List<Block> blocks = new ArrayList<>();
    BatchScanner batches = new BatchScanner(file, 0, size, BATCHES.take(), verify);
    boolean transactional = false;
    int position = 0;
    long timestampMs = -1;
    while (batches.nextIntact()) {
      transactional |=
          batches.magic() >= 2 && BatchHeader.isTransactional(batches.header(), batches.at());
      timestampMs = Math.max(timestampMs, batches.maxTimestamp());
      int end = (int) batches.position() + batches.size();
      if (end - position >= BLOCK_BYTES || end == size) {
        blocks.add(new Block(position, batches.lastOffset() + 1, timestampMs));
        position = end;
        timestampMs = -1;
      }
    }
    return new Piece(file, size, List.copyOf(blocks), transactional);
  }

  /// Writes an empty batch with the link's last offset. Blocks.
  static Piece placeholder(Scratch scratch, Chain.Link link) throws IOException {
    long offset = link.to() - 1;
    ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        RecordBatch.MAGIC_VALUE_V2,
        RecordBatch.NO_PRODUCER_ID,
        RecordBatch.NO_PRODUCER_EPOCH,
        RecordBatch.NO_SEQUENCE,
        offset,
        offset,
        link.segment().epochAt(offset),
        TimestampType.CREATE_TIME,
        RecordBatch.NO_TIMESTAMP,
        false,
        false);
    DiskFile file = scratch.create();
    try {
      file.write(batch.flip(), 0);
      return scan(file, batch.capacity(), false);
    } catch (IOException e) {
      scratch.drop(file);
      throw e;
    }
  }

  /// The first offset behind its batches.
  long endOffset() {
    return blocks.getLast().endOffset;
  }

  /// The first batch that reaches the offset and the time; null where there is none.
  @Nullable Found find(long offset, long timestampMs) throws IOException {
    for (int i = 0; i < blocks.size(); i++) {
      Block block = blocks.get(i);
      if (block.endOffset <= offset || block.timestampMs < timestampMs) {
        continue;
      }
      int end = i + 1 < blocks.size() ? blocks.get(i + 1).position : size;
      BatchScanner batches = new BatchScanner(file, block.position, end, HEADERS.take());
      while (batches.nextIntact()) {
        if (batches.lastOffset() >= offset && batches.maxTimestamp() >= timestampMs) {
          return new Found((int) batches.position(), batches.size(), batches.lastOffset() + 1);
        }
      }
    }
    return null;
  }

  /// With a reference of its own to the file.
  FileSlice slice(int position, int length) {
    file.retain();
    return new FileSlice(file, position, length);
  }
}
