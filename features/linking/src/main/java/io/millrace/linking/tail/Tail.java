package io.millrace.linking.tail;

import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/// The records of one truncation that clients may have seen acknowledged. The log is read twice:
/// [#scan] finds the outcome of each transaction, then [#select] converts the records.
final class Tail {
  private static final int MAX_PRODUCERS = 100;
  private static final int MAX_EPOCHS = 100;
  private static final int BATCH_BYTES = 1 << 20;

  /// Takes the place of the leader epoch when unverified records are counted.
  private static final int UNVERIFIED = Integer.MIN_VALUE;

  private final TailBounds bounds;

  /// By producer id and marker offset: whether the transaction was committed.
  private final Map<Long, NavigableMap<Long, Boolean>> markers = new HashMap<>();

  /// The records of open transactions, by producer id and leader epoch.
  private final Map<Long, Map<Integer, Long>> open = new TreeMap<>();

  private final NavigableMap<Integer, Long> recordsByEpoch = new TreeMap<>();

  /// Unreadable ranges: end offsets by start offset.
  private final NavigableMap<Long, Long> skipped = new TreeMap<>();

  private final SortedSet<Long> producers = new TreeSet<>();
  private long records;
  private long unverified;
  private long committed;
  private long compacted;
  private boolean keysMissing;

  Tail(TailBounds bounds) {
    this.bounds = bounds;
  }

  long firstOffset() {
    return bounds.aborted().values().stream().reduce(bounds.verifiedEnd(), Math::min);
  }

  private boolean includes(RecordBatch batch) {
    return batch.lastOffset() >= bounds.verifiedEnd() || hasDiverged(batch);
  }

  private boolean hasDiverged(RecordBatch batch) {
    return batch.lastOffset()
        >= Math.min(
            bounds.divergence(), bounds.aborted().getOrDefault(batch.producerId(), Long.MAX_VALUE));
  }

  /// @return the offset to read next
  long scan(MemoryRecords batches, long offset) {
    long next = offset;
    for (RecordBatch batch : batches.batches()) {
      if (batch.lastOffset() >= bounds.divergence()) {
        long from = Math.max(next, bounds.divergence());
        compacted += batch.nextOffset() - from - countFrom(from, batch);
      }
      next = batch.nextOffset();
      if (!includes(batch)) {
        continue;
      }
      int epoch = hasDiverged(batch) ? batch.partitionLeaderEpoch() : UNVERIFIED;
      if (batch.isControlBatch()) {
        batch.forEach(marker ->
            onMarker(batch, ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT));
      } else if (batch.isTransactional()) {
        open.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
            .merge(epoch, countFrom(offset, batch), Long::sum);
      } else {
        countCommitted(batch.producerId(), epoch, countFrom(offset, batch));
      }
    }
    return next;
  }

  /// The log may start within its first batch.
  private static long countFrom(long offset, RecordBatch batch) {
    return batch.baseOffset() >= offset
        ? batch.countOrNull()
        : StreamSupport.stream(batch.spliterator(), false)
            .filter(it -> it.offset() >= offset)
            .count();
  }

  private void onMarker(RecordBatch batch, boolean commit) {
    markers
        .computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
        .put(batch.baseOffset(), commit);
    if (open.remove(batch.producerId()) instanceof Map<Integer, Long> counts && commit) {
      if (counts.keySet().stream().anyMatch(epoch -> epoch != UNVERIFIED)) {
        committed++;
      }
      counts.forEach((epoch, count) -> countCommitted(batch.producerId(), epoch, count));
    }
  }

  private void countCommitted(long producerId, int leaderEpoch, long count) {
    count(producerId, leaderEpoch, count);
    if (leaderEpoch == UNVERIFIED) {
      return;
    }
    recordsByEpoch.merge(leaderEpoch, count, Long::sum);
    if (recordsByEpoch.size() > MAX_EPOCHS) {
      long excess = recordsByEpoch.pollLastEntry().getValue();
      recordsByEpoch.merge(recordsByEpoch.lastKey(), excess, Long::sum);
    }
  }

  private void count(long producerId, int leaderEpoch, long count) {
    records += count;
    if (leaderEpoch == UNVERIFIED) {
      unverified += count;
    } else if (producerId >= 0 && producers.size() < MAX_PRODUCERS) {
      producers.add(producerId);
    }
  }

  /// The range may have the marker of any open transaction, so a later one does not decide it.
  void onSkipped(long from, long to) {
    skipped.put(from, to);
    countOpen();
  }

  private void countOpen() {
    open.forEach(
        (producerId, counts) -> counts.forEach((epoch, it) -> count(producerId, epoch, it)));
    open.clear();
  }

  /// Remote compaction has removed records in favor of later ones that a restore has undone. A gap
  /// then does not show that the tail has a later value.
  void onKeysMissing() {
    keysMissing = true;
  }

  /// Call once, after the scan.
  ///
  /// @param mirroredEpoch the first leader epoch of this cluster as the mirror
  SavedTail summarize(
      String clusterId, TopicPartition partition, long endOffset, int mirroredEpoch, long nowMs) {
    countOpen();
    return new SavedTail(
        clusterId,
        partition.topic(),
        partition.partition(),
        bounds.divergence(),
        endOffset,
        records,
        unverified,
        recordsByEpoch,
        committed,
        List.copyOf(producers),
        LinkReport.sideTopicOf(partition.topic()),
        nowMs,
        skipped.entrySet().stream().mapToLong(it -> it.getValue() - it.getKey()).sum(),
        compacted,
        isUncertain(),
        recordsByEpoch.tailMap(mirroredEpoch).isEmpty());
  }

  /// A compacted tail that has no record left may have had tombstones.
  private boolean isUncertain() {
    return (bounds.mayDivergeEarlier() && unverified > 0)
        || (compacted > 0 && (records == unverified || keysMissing))
        || (bounds.abortsPresumed()
            && bounds.aborted().keySet().stream()
                .map(markers::get)
                .anyMatch(it -> it != null && it.firstEntry().getValue()));
  }

  /// Adds records from `offset` on, about as many as fit one batch.
  ///
  /// @return the offset to read next
  long select(MemoryRecords batches, long offset, List<SimpleRecord> into) {
    long next = offset;
    long bytes = 0;
    for (RecordBatch batch : batches.batches()) {
      if (includes(batch) && !batch.isControlBatch() && outcome(batch) instanceof String outcome) {
        try (var iterator = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
          while (iterator.hasNext()) {
            Record record = iterator.next();
            if (bytes >= BATCH_BYTES) {
              return record.offset();
            }
            if (record.offset() >= offset) {
              into.add(withOrigin(batch, record, outcome));
              bytes += DefaultRecordBatch.sizeInBytes(List.of(into.getLast()));
            }
          }
        }
      }
      next = batch.nextOffset();
    }
    return next;
  }

  /// Null for an aborted transaction.
  private @Nullable String outcome(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return "none";
    }
    var marker =
        markers
            .getOrDefault(batch.producerId(), Collections.emptyNavigableMap())
            .higherEntry(batch.baseOffset());
    if (marker == null || !skipped.subMap(batch.baseOffset(), marker.getKey()).isEmpty()) {
      return "open";
    }
    return marker.getValue() ? "committed" : null;
  }

  private SimpleRecord withOrigin(RecordBatch batch, Record record, String outcome) {
    List<Header> headers = new ArrayList<>(List.of(record.headers()));
    headers.add(header(LinkReport.OFFSET_HEADER, record.offset()));
    headers.add(header(LinkReport.LEADER_EPOCH_HEADER, batch.partitionLeaderEpoch()));
    headers.add(header(LinkReport.PRODUCER_HEADER, batch.producerId()));
    headers.add(header(LinkReport.TRANSACTION_HEADER, outcome));
    if (!hasDiverged(batch)) {
      headers.add(header(LinkReport.UNVERIFIED_HEADER, true));
    }
    return new SimpleRecord(
        Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp()),
        record.key(),
        record.value(),
        headers.toArray(Header[]::new));
  }

  private static Header header(String name, Object value) {
    return new RecordHeader(name, Utils.utf8(value.toString()));
  }
}
