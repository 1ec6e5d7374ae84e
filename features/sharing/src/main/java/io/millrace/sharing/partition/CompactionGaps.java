package io.millrace.sharing.partition;

import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.runtime.FileSlice;
import io.millrace.sharing.window.DeliveryWindow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Finds the offsets that compaction has removed from a batch, which its header does not list.
///
/// Limits count offsets, so a fetch could acquire nothing but such gaps. Kafka's Java client then
/// fetches no more until its next poll, and a worker that takes one record at a time would need a
/// poll for each gap. The batch is decoded on a worker, and the result is kept for the next fetch.
final class CompactionGaps {
  /// @param present the offset deltas of the records; null if the batch is unreadable
  private record Decoded(long firstOffset, int recordCount, @Nullable BitSet present) {}

  private final ShareLoop loop;
  private final Runnable onDecoded;
  private @Nullable Decoded decoded;
  private boolean decoding;

  CompactionGaps(ShareLoop loop, Runnable onDecoded) {
    this.loop = loop;
    this.onDecoded = onDecoded;
  }

  /// Archives the gaps from `offset` up to the batch's first deliverable record. Returns false if
  /// they are not known yet; `onDecoded` then runs later.
  boolean skip(FileSlice slice, BatchCursor batch, long offset, DeliveryWindow window) {
    if (!batch.hasGaps()) {
      decoded = null;
      return true;
    }
    long first = batch.firstOffset();
    long last = batch.lastOffset();
    Decoded known = decoded;
    if (known == null || known.firstOffset != first || known.recordCount != batch.recordCount()) {
      maybeDecode(slice, batch);
      return false;
    }
    BitSet present = known.present;
    long next = window.nextOffset(offset);
    while (present != null && next >= first && next <= last && !present.get((int) (next - first))) {
      int delta = present.nextSetBit((int) (next - first));
      long gapEnd = delta < 0 ? last : first + delta - 1;
      window.skip(next, gapEnd);
      next = window.nextOffset(gapEnd + 1);
    }
    return true;
  }

  private void maybeDecode(FileSlice slice, BatchCursor batch) {
    if (decoding) {
      return;
    }
    decoding = true;
    long position = batch.position();
    int size = batch.size();
    long firstOffset = batch.firstOffset();
    int recordCount = batch.recordCount();
    slice.file().retain();
    loop.context()
        .workers()
        .execute(() -> {
          var result = new Decoded(firstOffset, recordCount, decode(slice, position, size));
          loop.mailbox()
              .post(() -> {
                decoding = false;
                decoded = result;
                onDecoded.run();
              });
        });
  }

  /// An unreadable batch proves no gap, so all its offsets are delivered.
  private static @Nullable BitSet decode(FileSlice slice, long position, int size) {
    try {
      ByteBuffer batch = ByteBuffer.allocate(size);
      slice.file().read(batch, position);
      if (!BatchHeader.holds(batch.clear(), 0, size, new CRC32C())) {
        return null;
      }
      long lastDelta = BatchHeader.lastOffset(batch, 0) - BatchHeader.baseOffset(batch, 0);
      var present = new BitSet();
      try (RecordStream records = RecordStream.open(batch.clear())) {
        while (records.next()) {
          if (records.offsetDelta() < 0 || records.offsetDelta() > lastDelta) {
            return null;
          }
          present.set(records.offsetDelta());
        }
      }
      return present;
    } catch (IOException | UnreadableBatchException _) {
      return null;
    } finally {
      slice.release();
    }
  }
}
