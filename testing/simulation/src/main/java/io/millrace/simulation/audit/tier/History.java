package io.millrace.simulation.audit.tier;

import io.millrace.simulation.audit.InvariantBroken;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// All that was ever committed to one partition, and how far its start has come.
public final class History {
  private final TopicIdPartition id;
  private final PastSettings settings = new PastSettings();
  private final NavigableMap<Long, RecordBatch> batches = new TreeMap<>();

  /// What a `read_committed` consumer gets, by offset.
  private final NavigableMap<Long, Record> visible = new TreeMap<>();

  /// For each visible record of a transaction, the offset of its commit marker.
  private final Map<Long, Long> markers = new HashMap<>();

  /// By key, the offset of its last visible record.
  private final Map<ByteBuffer, Long> latest = new HashMap<>();

  /// By producer, the records of its open transaction.
  private final Map<Long, List<Record>> open = new HashMap<>();

  /// Producers whose open transaction a consumer has seen already.
  private final Set<Long> seenEarly = new HashSet<>();

  private long startOffset;
  private long endOffset;
  private boolean complete = true;
  private boolean rewound;

  public History(TopicIdPartition id) {
    this.id = id;
  }

  public TopicIdPartition id() {
    return id;
  }

  public PastSettings settings() {
    return settings;
  }

  /// The highest log start that any replica has had.
  public long startOffset() {
    return startOffset;
  }

  public long endOffset() {
    return endOffset;
  }

  /// The next batch is committed.
  public void add(RecordBatch batch) {
    batches.put(batch.lastOffset(), batch);
    endOffset = batch.nextOffset();
    if (batch.isControlBatch()) {
      List<Record> decided = open.remove(batch.producerId());
      boolean wasSeen = seenEarly.remove(batch.producerId());
      // A mirror may get a marker of which compaction has left only the header.
      if (decided != null
          && batch.iterator().hasNext()
          && ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.COMMIT) {
        decided.forEach(this::show);
        decided.forEach(record -> markers.put(record.offset(), batch.baseOffset()));
      } else if (wasSeen) {
        throw broken(
            SameCommittedRecords.class,
            "a fetch has shown the transaction that is aborted at " + batch.lastOffset());
      }
    } else if (batch.isTransactional()) {
      batch.forEach(open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())::add);
    } else {
      batch.forEach(this::show);
    }
  }

  private void show(Record record) {
    visible.put(record.offset(), record);
    latest.merge(record.key(), record.offset(), Math::max);
  }

  /// A consumer has got the record at `offset`, which is not visible. Its transaction must commit.
  ///
  /// That is no fault after a restart. Kafka's producer snapshots do not say whether a marker was
  /// replicated, so a replica that has the marker takes the transaction for decided, as it is.
  ///
  /// @return the record; null where no open transaction has it
  @Nullable Record onSeenEarly(long offset) {
    for (Map.Entry<Long, List<Record>> transaction : open.entrySet()) {
      for (Record record : transaction.getValue()) {
        if (record.offset() == offset) {
          seenEarly.add(transaction.getKey());
          return record;
        }
      }
    }
    return null;
  }

  /// The log has records that were never seen to commit, as a restored one has.
  public void onUnseenRecords() {
    complete = false;
  }

  /// No batch on disk has the offsets below this one.
  public void skipTo(long offset) {
    endOffset = offset;
  }

  public boolean isComplete() {
    return complete;
  }

  /// A leader lacks committed records, and will use their offsets again.
  public void onRewound() {
    rewound = true;
  }

  public boolean isRewound() {
    return rewound;
  }

  public void onStart(long offset) {
    startOffset = offset;
  }

  /// The batches that reach the offset.
  Collection<RecordBatch> batchesFrom(long offset) {
    return batches.tailMap(offset).values();
  }

  /// The visible records of `[from, to)`, by offset.
  Map<Long, Record> visible(long from, long to) {
    return visible.subMap(from, Math.max(from, to));
  }

  /// The records from `from` on that were committed when the log ended at `end`.
  List<Record> committedAt(long from, long end) {
    return visible(from, end).values().stream()
        .filter(record -> markers.getOrDefault(record.offset(), -1L) < end)
        .toList();
  }

  /// Whether compaction may drop the record for a later one of its key below the offset.
  boolean isSuperseded(Record record, long belowOffset) {
    long last = latest.getOrDefault(record.key(), -1L);
    return settings.compacted && record.offset() < last && last < belowOffset;
  }

  boolean survivesCompaction(Record record) {
    return !settings.compacted || (record.hasValue() && !isSuperseded(record, Long.MAX_VALUE));
  }

  /// Whether a consumer must get a record of `[from, to)`.
  public boolean mustHaveRecords(long from, long to) {
    return visible(from, to).values().stream().anyMatch(this::survivesCompaction);
  }

  InvariantBroken broken(Class<?> invariant, String what) {
    return new InvariantBroken(
            invariant,
            id.topicPartition()
                + ", with offsets "
                + startOffset
                + " to "
                + endOffset
                + ": "
                + what)
        .at(id.topicPartition());
  }
}
