package io.millrace.linking.mirror;

import io.millrace.log.LogRead;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.FileSlice;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Compares a batch of the mirror with one of the source. A source that was restored from a backup
/// reuses leader epochs, so those do not show that its log has diverged.
///
/// @param original whether compaction has left the batch unchanged
record BatchIdentity(
    long baseOffset, long lastOffset, int leaderEpoch, int size, int checksum, boolean original) {

  static BatchIdentity of(ByteBuffer bytes, int at) {
    return new BatchIdentity(
        BatchHeader.baseOffset(bytes, at),
        BatchHeader.lastOffset(bytes, at),
        BatchHeader.leaderEpoch(bytes, at),
        BatchHeader.sizeInBytes(bytes, at),
        BatchHeader.checksum(bytes, at),
        BatchHeader.recordCount(bytes, at) == BatchHeader.lastOffsetDelta(bytes, at) + 1
            && !BatchHeader.hasDeleteHorizon(bytes, at));
  }

  /// The first batch that ends at or above the offset. Null if the local disk has none.
  static @Nullable BatchIdentity read(Partition partition, long offset) {
    AtomicReference<@Nullable BatchIdentity> found = new AtomicReference<>();
    partition.query(
        -1,
        (log, _) -> {
          if (log.read(offset, BatchHeader.SIZE, log.logEndOffset(), true)
              instanceof LogRead.Data(FileSlice batch, _)) {
            var header = new FileSlice(batch.file(), batch.position(), BatchHeader.SIZE);
            ByteBuffer bytes = new LogRead.Data(header, false).load();
            found.set(bytes.limit() == BatchHeader.SIZE ? of(bytes, 0) : null);
          }
        });
    return found.get();
  }

  /// Whether the batches have different records at an offset, although their leader epochs match.
  boolean conflictsWith(BatchIdentity other) {
    return original
        && other.original
        && leaderEpoch == other.leaderEpoch
        && baseOffset <= other.lastOffset
        && other.baseOffset <= lastOffset
        && !equals(other);
  }
}
