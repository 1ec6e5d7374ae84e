package io.millrace.clients;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Puts the records of salted keys together again, by their timestamps. For a consumer of `byte[]`
/// keys that reads all partitions of a key ([SaltedKeys#partitions]).
///
/// ```
/// for (ConsumerRecord<byte[], V> record : order.add(consumer.poll(wait), clock.millis())) { … }
/// consumer.commitSync(order.done());
/// ```
///
/// A record of a salted key is held until each of its partitions has delivered one that is as new,
/// at most for `waitMs`, since a partition may be at rest. Records with the same timestamp may come
/// out in any order. Other records pass at once.
///
/// Held records are not done: switch `enable.auto.commit` off, and commit [#done]. Belongs to the
/// consumer's thread.
public final class SaltedOrder<V> {

  private static final class Held<V> {
    final ConsumerRecord<byte[], V> record;
    final long sinceMs;

    Held(ConsumerRecord<byte[], V> record, long sinceMs) {
      this.record = record;
      this.sinceMs = sinceMs;
    }
  }

  private final SaltedKeys keys;
  private final Map<String, Integer> partitions;
  private final long waitMs;
  private final Map<ByteBuffer, List<Held<V>>> held = new HashMap<>();
  private final Map<TopicPartition, Long> newest = new HashMap<>();
  private final Map<TopicPartition, Long> next = new HashMap<>();

  /// @param partitions how many partitions each topic has
  /// @param waitMs how long a record is held at most
  public SaltedOrder(SaltedKeys keys, Map<String, Integer> partitions, long waitMs) {
    this.keys = keys;
    this.partitions = Map.copyOf(partitions);
    this.waitMs = waitMs;
  }

  /// Takes what a poll has returned, also where that is nothing.
  ///
  /// @param nowMs the time, of any clock that does not go back
  /// @return what may be processed now, in order
  public List<ConsumerRecord<byte[], V>> add(ConsumerRecords<byte[], V> polled, long nowMs) {
    List<ConsumerRecord<byte[], V>> ready = new ArrayList<>();
    for (ConsumerRecord<byte[], V> record : polled) {
      TopicPartition from = new TopicPartition(record.topic(), record.partition());
      newest.merge(from, record.timestamp(), Math::max);
      next.put(from, record.offset() + 1);
      if (record.key() != null && keys.contains(record.key())) {
        held.computeIfAbsent(ByteBuffer.wrap(record.key()), ignored -> new ArrayList<>())
            .add(new Held<>(record, nowMs));
      } else {
        ready.add(record);
      }
    }
    held.forEach((key, records) -> release(key.array(), records, nowMs, ready));
    held.values().removeIf(List::isEmpty);
    return ready;
  }

  private void release(
      byte[] key, List<Held<V>> records, long nowMs, List<ConsumerRecord<byte[], V>> ready) {
    records.sort(Comparator.comparingLong(each -> each.record.timestamp()));
    // Whoever has waited long enough takes those before it along.
    int count = 0;
    for (int i = 0; i < records.size(); i++) {
      if (nowMs - records.get(i).sinceMs >= waitMs || isComplete(key, records.get(i).record)) {
        count = i + 1;
      }
    }
    Iterator<Held<V>> first = records.subList(0, count).iterator();
    while (first.hasNext()) {
      ready.add(first.next().record);
      first.remove();
    }
  }

  private boolean isComplete(byte[] key, ConsumerRecord<byte[], V> record) {
    Integer count = partitions.get(record.topic());
    if (count == null) {
      return true;
    }
    for (int partition : keys.partitions(key, count)) {
      Long seen = newest.get(new TopicPartition(record.topic(), partition));
      if (seen == null || seen < record.timestamp()) {
        return false;
      }
    }
    return true;
  }

  /// What may be committed once everything that [#add] has returned is processed.
  public Map<TopicPartition, OffsetAndMetadata> done() {
    Map<TopicPartition, Long> offsets = new HashMap<>(next);
    for (List<Held<V>> records : held.values()) {
      for (Held<V> each : records) {
        offsets.merge(
            new TopicPartition(each.record.topic(), each.record.partition()),
            each.record.offset(),
            Math::min);
      }
    }
    Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
    offsets.forEach((partition, offset) -> done.put(partition, new OffsetAndMetadata(offset)));
    return done;
  }

  /// Forgets partitions that another consumer reads now.
  public void onRevoked(Collection<TopicPartition> revoked) {
    Set<TopicPartition> gone = new HashSet<>(revoked);
    newest.keySet().removeAll(gone);
    next.keySet().removeAll(gone);
    for (List<Held<V>> records : held.values()) {
      records.removeIf(
          each -> gone.contains(new TopicPartition(each.record.topic(), each.record.partition())));
    }
  }
}
