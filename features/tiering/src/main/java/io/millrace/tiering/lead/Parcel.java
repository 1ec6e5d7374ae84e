package io.millrace.tiering.lead;

import io.millrace.log.codec.LargeBatches;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import io.millrace.runtime.ThreadBuffer;
import io.millrace.tiering.store.SegmentContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// A segment that is checked and indexed, ready for its upload.
///
/// The indexes are made from the batches, not copied: a local index may be corrupt, and nobody
/// repairs a remote one.
///
/// @param epochs by leader epoch, its first offset in the segment
record Parcel(SealedSegment segment, Map<Integer, Long> epochs, SegmentContent content) {

  /// Pieces are far larger, so more entries would only make the indexes longer to fetch.
  private static final int INDEX_INTERVAL_BYTES = 64 << 10;

  private static final ThreadBuffer BATCHES = ThreadBuffer.direct(256 << 10);

  /// Reads the whole segment. Blocks.
  ///
  /// @param startOffset from where on the remote segment is to serve
  /// @param nowMs no record counts as newer unless its batch header says so
  /// @param onRot gets an offset shortly before the damage
  /// @throws DamagedBatchException where a batch is not what was written
  static Parcel pack(SegmentExport export, long startOffset, long nowMs, LongConsumer onRot)
      throws IOException {
    SealedSegment local = export.segment();
    int most = local.size() / INDEX_INTERVAL_BYTES + 1;
    ByteBuffer offsets = ByteBuffer.allocate(8 * most);
    ByteBuffer times = ByteBuffer.allocate(12 * most);
    long timestampMs = index(export, startOffset, nowMs, offsets, times, onRot);
    ByteBuffer aborted = ByteBuffer.allocate(AbortedTransaction.BYTES * export.aborted().size());
    export.aborted().forEach(transaction -> transaction.write(aborted));

    Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
    indexes.put(IndexType.OFFSET, Utils.toArray(offsets.flip()));
    indexes.put(IndexType.TIMESTAMP, Utils.toArray(times.flip()));
    indexes.put(IndexType.TRANSACTION, aborted.array());
    indexes.put(IndexType.PRODUCER_SNAPSHOT, export.producers().snapshot());
    indexes.put(IndexType.LEADER_EPOCH, EpochFile.content(export.epochs(), local.endOffset()));
    return new Parcel(
        new SealedSegment(
            startOffset,
            local.endOffset(),
            local.size(),
            timestampMs >= 0 ? timestampMs : local.timestampMs()),
        epochsOf(export.epochs(), startOffset),
        new SegmentContent(export.batches(), indexes));
  }

  /// @return the largest timestamp
  private static long index(
      SegmentExport export,
      long startOffset,
      long nowMs,
      ByteBuffer offsets,
      ByteBuffer times,
      LongConsumer onRot)
      throws IOException {
    int size = export.segment().size();
    BatchScanner batches = new BatchScanner(export.batches(), 0, size, BATCHES.take(), true);
    long next = -1;
    long indexedAt = 0;
    long indexedMs = -1;
    long largestMs = -1;
    int largestAt = 0;
    long hiddenMs = -1;
    while (batches.next() && batches.baseOffset() >= next && isInPlace(batches, export)) {
      next = batches.lastOffset() + 1;
      int relative = (int) (batches.lastOffset() - startOffset);
      if (batches.maxTimestamp() > largestMs) {
        largestMs = batches.maxTimestamp();
        largestAt = relative;
      }
      if (BatchHeader.mayLackMaxTimestamp(batches.header(), batches.at())) {
        hiddenMs = Math.max(hiddenMs, Math.min(nowMs, newestRecordMs(batches)));
      }
      boolean due = batches.position() - indexedAt >= INDEX_INTERVAL_BYTES;
      if (due) {
        indexedAt = batches.position();
        offsets.putInt(relative).putInt((int) indexedAt);
      }
      if (largestMs > indexedMs && (due || batches.position() + batches.size() == size)) {
        indexedMs = largestMs;
        times.putLong(largestMs).putInt(largestAt);
      }
    }
    if (batches.stop() != BatchScanner.Stop.END) {
      onRot.accept(Math.max(next - 1, export.segment().baseOffset()));
      throw new DamagedBatchException(export.batches().path(), batches.position());
    }
    return Math.max(largestMs, hiddenMs);
  }

  /// Earlier releases stored compressed batches with too low a max timestamp, by which retention
  /// would delete the segment early.
  private static long newestRecordMs(BatchScanner batch) throws IOException {
    try (LargeBatches.Turn _ = LargeBatches.await(batch.size());
        RecordStream records =
            RecordStream.openStored(
                batch.whole().duplicate().clear().slice(batch.at(), batch.size()))) {
      return records.maxTimestamp();
    } catch (UnreadableBatchException _) {
      return Long.MAX_VALUE;
    }
  }

  /// No checksum covers a batch's offset and leader epoch.
  private static boolean isInPlace(BatchScanner batch, SegmentExport export) {
    int epoch = export.epochs().epochForOffset(batch.lastOffset());
    return batch.lastOffset() >= export.segment().baseOffset()
        && batch.lastOffset() < export.segment().endOffset()
        && (epoch < 0 || batch.leaderEpoch() == -1 || batch.leaderEpoch() == epoch);
  }

  /// Records from before leader epochs count as those of epoch 0: Kafka's record needs one.
  private static Map<Integer, Long> epochsOf(LeaderEpochs history, long startOffset) {
    LeaderEpochs within = history.below(Long.MAX_VALUE);
    within.truncateFromStart(startOffset);
    Map<Integer, Long> epochs = new TreeMap<>();
    within.forEach(epochs::put);
    return epochs.isEmpty() ? Map.of(0, startOffset) : epochs;
  }
}
