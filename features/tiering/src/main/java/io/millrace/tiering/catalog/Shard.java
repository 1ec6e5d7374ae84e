package io.millrace.tiering.catalog;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One partition of `__remote_log_metadata`, as far as this broker has replayed it.
final class Shard {

  private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

  final int index;

  /// See [Catalog#generation].
  int generation;

  private final SegmentRecords format = new SegmentRecords();
  private final Map<TopicIdPartition, PartitionSegments> partitions = new LinkedHashMap<>();
  private final List<Wait> waits = new ArrayList<>();

  /// The offset to read next.
  private long position;

  private boolean loaded;

  private final long startOffset;

  /// Leader epoch of the last replayed batch; -1 before the first.
  private int lastEpoch = -1;

  private boolean original;
  private long skippedRecords;

  /// Somebody who has written at the offset.
  private record Wait(long offset, long untilNanos, Completion<Done> then) {}

  Shard(int index, long startOffset) {
    this.index = index;
    this.position = startOffset;
    this.startOffset = startOffset;
  }

  long position() {
    return position;
  }

  int lastEpoch() {
    return lastEpoch;
  }

  /// Whether it still begins with the first batch of its first leader, and all was decoded.
  boolean isOriginal() {
    return original && skippedRecords == 0;
  }

  /// How many records could not be decoded. Each may have described a segment.
  long skippedRecords() {
    return skippedRecords;
  }

  /// Whether a broker that reads from this log start misses segments that were replayed here.
  boolean isCutBy(long logStartOffset) {
    return logStartOffset > startOffset && logStartOffset > firstNeededOffset();
  }

  /// Whether a log with this start has records from before the replay.
  boolean startsAfter(long logStartOffset) {
    return logStartOffset >= 0 && logStartOffset < startOffset;
  }

  /// Whether it was read to its end once.
  boolean isLoaded() {
    return loaded;
  }

  Collection<PartitionSegments> partitions() {
    return partitions.values();
  }

  PartitionSegments of(TopicIdPartition partition) {
    PartitionSegments known = partitions.get(partition);
    return known != null ? known : new PartitionSegments(partition);
  }

  /// Replays what a fetch from [#position] has brought.
  ///
  /// @return the partitions that the records are about
  Set<TopicIdPartition> replay(MemoryRecords records, long highWatermark) {
    Set<TopicIdPartition> changed = new LinkedHashSet<>();
    try {
      for (RecordBatch batch : records.batches()) {
        batch.ensureValid();
        if (batch.baseOffset() > position || batch.lastOffset() < position) {
          throw new CorruptRecordException(
              "found a batch with offset " + batch.baseOffset() + " instead");
        }
        if (!batch.isControlBatch()) {
          PartitionSegments before = null;
          for (Record record : batch) {
            before = replay(record, batch.baseOffset(), before, changed);
          }
        }
        lastEpoch = batch.partitionLeaderEpoch();
        original |= position == 0 && lastEpoch == 0;
        position = batch.nextOffset();
      }
    } catch (KafkaException e) {
      LOG.warn(
          "{}-{} cannot be read at offset {}: {}", Catalog.TOPIC, index, position, e.getMessage());
    }
    loaded |= position >= highWatermark;
    return changed;
  }

  /// @param before what the batch's last record was about; mostly this one is, too
  /// @return what this record is about
  private @Nullable PartitionSegments replay(
      Record record,
      long batchOffset,
      @Nullable PartitionSegments before,
      Set<TopicIdPartition> changed) {
    Change change;
    SegmentRecords.Writer writer;
    try {
      change = format.decode(record);
      writer = SegmentRecords.writerOf(record);
    } catch (RuntimeException e) {
      skippedRecords++;
      LOG.warn(
          "{}-{} has an unrecognized record at offset {}, which is skipped: {}",
          Catalog.TOPIC,
          index,
          record.offset(),
          e.toString());
      return null;
    }
    TopicIdPartition partition = change.record().topicIdPartition();
    if (partition.topicId().equals(Uuid.ZERO_UUID)) {
      return null;
    }
    PartitionSegments segments = before;
    if (segments == null || !segments.partition().equals(partition)) {
      segments = partitions.computeIfAbsent(partition, PartitionSegments::new);
      changed.add(partition);
    }
    segments.replay(change, writer, batchOffset);
    return segments;
  }

  /// @param then is told by [#endWaits] when the record at the offset is replayed
  void await(long offset, long untilNanos, Completion<Done> then) {
    waits.add(new Wait(offset, untilNanos, then));
  }

  /// Tells those whose records are replayed, or whose time is over.
  void endWaits(long nowNanos) {
    for (Wait wait : List.copyOf(waits)) {
      if (wait.offset < position) {
        waits.remove(wait);
        wait.then.onDone(Done.DONE);
      } else if (nowNanos >= wait.untilNanos) {
        waits.remove(wait);
        wait.then.onFailed(new IOException(Catalog.TOPIC + "-" + index + " was not read in time"));
      }
    }
  }

  /// The first offset that a broker needs to learn of all segments that exist.
  long firstNeededOffset() {
    long first = position;
    for (PartitionSegments segments : partitions.values()) {
      if (!segments.all().isEmpty()) {
        first = Math.min(first, segments.all().iterator().next().recordOffset());
      }
    }
    return first;
  }
}
