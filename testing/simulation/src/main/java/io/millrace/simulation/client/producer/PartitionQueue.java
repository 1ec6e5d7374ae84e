package io.millrace.simulation.client.producer;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A producer's batches of one partition: waiting, in flight, or to be sent again.
///
/// With sequences, a batch that is sent again goes alone, once it is the oldest of all that are not
/// acknowledged, and new ones wait behind it (the Java client's
/// `shouldStopDrainBatchesForPartition`). As there, new ones go to a new leader while the old one
/// has not answered: five to each, so that the new one may have stored more than five behind a
/// batch that comes once more.
final class PartitionQueue {

  private static final int MOST_WAITING = 20;

  private final TopicPartition partition;
  private final boolean sequenced;
  private final TreeMap<Integer, ProducerBatch> waiting = new TreeMap<>();
  private final TreeMap<Integer, ProducerBatch> inFlight = new TreeMap<>();

  /// Sequences in flight that were the oldest when they were sent.
  private final TreeSet<Integer> due = new TreeSet<>();

  /// The sequence after the last one sent.
  private int nextNew;

  private int made;

  /// The base offsets of the acknowledged batches, by sequence.
  private final TreeMap<Integer, Long> offsets = new TreeMap<>();

  PartitionQueue(TopicPartition partition, boolean sequenced) {
    this.partition = partition;
    this.sequenced = sequenced;
  }

  TopicPartition partition() {
    return partition;
  }

  boolean isEmpty() {
    return waiting.isEmpty() && inFlight.isEmpty();
  }

  boolean canTakeMore() {
    return waiting.size() < MOST_WAITING;
  }

  void add(BatchWriter.Receipt receipt, List<SimpleRecord> records, boolean compressed) {
    waiting.put(made, new ProducerBatch(partition, made, receipt, records, compressed));
    made += records.size();
  }

  /// The batch to send to whoever leads now, if any may be; it is in flight from now on.
  @Nullable ProducerBatch next() {
    if (waiting.isEmpty()) {
      return null;
    }
    ProducerBatch head = waiting.firstEntry().getValue();
    boolean repeated = head.sequence() < nextNew;
    boolean oldest = inFlight.isEmpty() || head.sequence() < inFlight.firstKey();
    if (sequenced && repeated && !oldest) {
      return null;
    }
    waiting.remove(head.sequence());
    if (oldest) {
      due.add(head.sequence());
    }
    inFlight.put(head.sequence(), head);
    nextNew = Math.max(nextNew, head.sequence() + 1);
    return head;
  }

  /// Whether nothing before it was unacknowledged when it was sent: no broker may find a gap then.
  boolean wasDue(ProducerBatch batch) {
    return due.contains(batch.sequence());
  }

  /// The offset of the last acknowledged batch before this one; -1 if unknown.
  long offsetBefore(ProducerBatch batch) {
    Integer before = offsets.lowerKey(batch.sequence());
    return before == null ? -1 : offsets.getOrDefault(before, -1L);
  }

  /// @return whether the offset lies between those of the neighbouring batches
  boolean onStored(ProducerBatch batch, long offset) {
    offsets.put(batch.sequence(), offset);
    Map.Entry<Integer, Long> after = offsets.higherEntry(batch.sequence());
    return offsetBefore(batch) < offset && (after == null || offset < after.getValue());
  }

  void again(ProducerBatch batch) {
    done(batch);
    waiting.put(batch.sequence(), batch);
  }

  void done(ProducerBatch batch) {
    inFlight.remove(batch.sequence());
    due.remove(batch.sequence());
  }

  @Override
  public String toString() {
    return partition.partition() + ":" + waiting.size() + "+" + inFlight.size();
  }
}
