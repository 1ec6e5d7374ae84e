package io.millrace.log.compact;

import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Which records stay: of each key the last one, unless that is a tombstone whose time is over.
///
/// A batch of which nothing stays goes, but for two kinds, of which the header stays: the last
/// batch of a producer, which tells its sequence, and the last batch of a segment, so that the log
/// ends and continues where it did.
final class Survivors extends MemoryRecords.RecordFilter {

  private final KeyOffsets latest;
  private final Predicate<ByteBuffer> exempt;
  private final long knownBelow;
  private final TransactionFates fates;
  private final Map<Long, LastBatch> lastBatches;
  private final long tombstoneMs;
  private boolean endsSegment;
  private boolean noneStays;
  private boolean idleMarker;
  private boolean keepsTombstones;
  private boolean deferredTombstone;

  /// What becomes of a batch, if none of its records stays.
  enum Fate {
    HEADER_STAYS,
    GOES_WITH_LAST_RECORD,
    GOES
  }

  /// @param latest of the keys that are written below `knownBelow`
  /// @param exempt the keys whose records all stay
  /// @param lastBatches by producer id
  Survivors(
      long nowMs,
      long tombstoneMs,
      KeyOffsets latest,
      Predicate<ByteBuffer> exempt,
      long knownBelow,
      TransactionFates fates,
      Map<Long, LastBatch> lastBatches) {
    super(nowMs, tombstoneMs);
    this.tombstoneMs = tombstoneMs;
    this.latest = latest;
    this.exempt = exempt;
    this.knownBelow = knownBelow;
    this.fates = fates;
    this.lastBatches = lastBatches;
  }

  /// Whether the next batch is the last one of its new segment.
  void endsSegment(boolean ends) {
    endsSegment = ends;
  }

  /// Begins with a batch, see [#stays].
  Fate fateOf(RecordBatch batch) {
    deferredTombstone = false;
    idleMarker = batch.isControlBatch() && fates.isIdle(batch);
    noneStays = batch.isControlBatch() ? idleMarker && isOver(batch) : fates.isAborted(batch);
    boolean headerStays =
        batch.magic() >= RecordBatch.MAGIC_VALUE_V2 && (endsSegment || isLastOfProducer(batch));
    return headerStays ? Fate.HEADER_STAYS : noneStays ? Fate.GOES : Fate.GOES_WITH_LAST_RECORD;
  }

  /// Whether all records of the current batch go, whatever they are.
  boolean noneStays() {
    return noneStays;
  }

  /// A batch stays unchanged, and may hold an older record of any key.
  ///
  /// @return whether it is the first
  boolean keepTombstones() {
    boolean first = !keepsTombstones;
    keepsTombstones = true;
    return first;
  }

  boolean hasDeferredTombstone() {
    return deferredTombstone && !keepsTombstones;
  }

  /// Whether the current batch is a marker that nothing needs any more.
  boolean isIdleMarker() {
    return idleMarker;
  }

  /// Until when the tombstones of a batch stay that is rewritten for the first time.
  long newHorizonMs() {
    return currentTime + Math.min(tombstoneMs, Long.MAX_VALUE - currentTime);
  }

  /// Whether the current record of the current batch stays.
  boolean stays(RecordBatch batch, RecordStream record) throws UnreadableBatchException {
    if (staysAnyway(batch, record.offset())) {
      return !noneStays;
    }
    return stays(batch, record.comparableKey(), record.offset(), record.hasValue());
  }

  private boolean stays(
      RecordBatch batch, @Nullable ByteBuffer key, long offset, boolean hasValue) {
    // Without a key nothing would ever drive it out.
    if (key == null) {
      return false;
    }
    if (exempt.test(key)) {
      return true;
    }
    long last = latest.get(key);
    if (offset < last) {
      return false;
    }
    if (hasValue || keepsTombstones || !isOver(batch)) {
      return true;
    }
    deferredTombstone |= last < offset;
    return last < offset;
  }

  /// Whether all records of the batch share one fate, or this one is too new to be judged.
  private boolean staysAnyway(RecordBatch batch, long offset) {
    return noneStays || batch.isControlBatch() || offset >= knownBelow;
  }

  @Override
  protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
    BatchRetention retention =
        switch (fateOf(batch)) {
          case HEADER_STAYS -> BatchRetention.RETAIN_EMPTY;
          case GOES -> BatchRetention.DELETE;
          case GOES_WITH_LAST_RECORD -> BatchRetention.DELETE_EMPTY;
        };
    return new BatchRetentionResult(retention, idleMarker);
  }

  @Override
  protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
    if (staysAnyway(batch, record.offset())) {
      return !noneStays;
    }
    return stays(batch, record.key(), record.offset(), record.hasValue());
  }

  /// Whether the time of the tombstones in it, or of a marker, is over. It is written into the
  /// batch when compaction comes by first (KIP-534), so that readers have had that long.
  private boolean isOver(RecordBatch batch) {
    OptionalLong horizon = batch.deleteHorizonMs();
    // A negative horizon overflowed when an earlier release or Kafka wrote it, and means never.
    return horizon.isPresent() && horizon.getAsLong() >= 0 && horizon.getAsLong() <= currentTime;
  }

  private boolean isLastOfProducer(RecordBatch batch) {
    LastBatch last = batch.hasProducerId() ? lastBatches.get(batch.producerId()) : null;
    if (last == null) {
      return false;
    }
    return last.offset() >= 0
        ? last.offset() == batch.lastOffset()
        : batch.isControlBatch() && last.epoch() == batch.producerEpoch();
  }
}
