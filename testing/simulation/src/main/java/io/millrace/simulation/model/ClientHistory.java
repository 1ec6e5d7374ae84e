package io.millrace.simulation.model;

import io.millrace.simulation.audit.NothingInvented;
import io.millrace.simulation.client.producer.BatchWriter;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The records that clients wrote and read.
public final class ClientHistory {
  public static final String TOMBSTONE = "-deleted";

  private static final Pattern VALUE = Pattern.compile("[\\w-]+#\\d+(" + TOMBSTONE + ")?");

  final List<Write> writes = new ArrayList<>();
  final List<ReplacedLeadersLoseNothing.Ack> leaderAcks = new ArrayList<>();
  final Map<String, Write.Item> items = new LinkedHashMap<>();

  private final Map<String, List<Write.Item>> itemsByKey = new LinkedHashMap<>();

  /// By client name and cluster, the last committed transaction, until it is known to be complete.
  private final Map<List<String>, Write> committed = new LinkedHashMap<>();

  /// When each value was first delivered, by client name and cluster.
  private final Map<List<String>, Map<String, Long>> deliveries = new LinkedHashMap<>();

  /// By cluster and topic, when [ClusterView#PRINCIPAL] last received records.
  final Map<List<String>, Long> guestReadNanos = new LinkedHashMap<>();

  /// The topics that coordinators have assigned for a pattern.
  final Set<String> matchedTopics = new TreeSet<>();

  private final LongSupplier nanos;

  public ClientHistory(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public Write begin(Program.Client producer, String cluster) {
    writes.add(new Write(producer, cluster, nanos.getAsLong()));
    return writes.getLast();
  }

  /// Adds a record. One in three reuses its producer's key; compaction must keep all the others.
  ///
  /// @param input the value that the record is a copy of
  public SimpleRecord add(Write write, int partition, long timestampMs, @Nullable String input) {
    String value = write.producer.name() + "#" + items.size();
    String key =
        input == null && items.size() % 3 == 0
            ? write.producer.name() + "@" + write.cluster
            : value;
    var item =
        new Write.Item(write, new TopicPartition(write.topic(), partition), key, value, input);
    register(item);
    return new SimpleRecord(timestampMs, Utils.utf8(key), Utils.utf8(value));
  }

  /// Adds a tombstone for the unique key of an earlier record.
  public SimpleRecord delete(Write write, long timestampMs, String key) {
    var item = new Write.Item(write, item(key).partition(), key, key + TOMBSTONE, null);
    register(item);
    return new SimpleRecord(timestampMs, Utils.utf8(key), (byte[]) null);
  }

  /// The value that identifies a record. That of a tombstone is derived from its key.
  public static String valueOf(Record record) {
    return valueOf(record.key(), record.value());
  }

  private static String valueOf(ByteBuffer key, @Nullable ByteBuffer value) {
    return value != null ? Utils.utf8(value) : Utils.utf8(key) + TOMBSTONE;
  }

  /// The value of the first record that a message names.
  public static Optional<String> valueIn(String message) {
    return VALUE.matcher(message).results().map(MatchResult::group).findFirst();
  }

  /// @return null if no client has written that value yet
  public @Nullable String keyOf(String value) {
    return items.get(value) instanceof Write.Item item ? item.key() : null;
  }

  /// Reports when and where a known record was sent, and which broker acknowledged it.
  public void describe(String value, BiConsumer<Long, String> events) {
    Write.Item item = item(value);
    Write write = item.write();
    events.accept(
        write.beganNanos,
        "%s writes it to %s in %s, with the key %s"
            .formatted(write.producer.name(), item.partition(), write.cluster, item.key()));
    if (item.placement().broker() >= 0) {
      events.accept(
          item.placement().sentNanos(),
          "broker %d of %s is sent the request that it acknowledges with offset %d"
              .formatted(item.placement().broker(), write.cluster, item.offset()));
    }
    if (write.isAcknowledged()) {
      events.accept(
          write.acknowledgedNanos,
          write.isTransaction() ? "its commit is acknowledged" : "it is acknowledged");
    }
  }

  private void register(Write.Item item) {
    item.write().items.add(item);
    items.put(item.value(), item);
    itemsByKey.computeIfAbsent(item.key(), _ -> new ArrayList<>()).add(item);
  }

  /// The records that may have replaced this one, the newest first.
  Stream<Write.Item> successors(Write.Item item) {
    return itemsByKey.getOrDefault(item.key(), List.of()).reversed().stream()
        .filter(other -> other.maySupersede(item));
  }

  /// Records where a batch of one write is stored.
  public BatchWriter.Receipt receipt(SimpleRecord... batch) {
    return new BatchWriter.Receipt() {
      private long sentNanos;
      private int broker;

      @Override
      public void onSent(int broker) {
        this.broker = broker;
        sentNanos = nanos.getAsLong();
      }

      @Override
      public void onStored(Uuid topicId, long baseOffset) {
        for (int i = 0; i < batch.length; i++) {
          long offset = baseOffset < 0 ? -1 : baseOffset + i;
          place(
              item(valueOf(batch[i].key(), batch[i].value())),
              new Write.Placement(topicId, offset, sentNanos, broker));
        }
      }
    };
  }

  private void place(Write.Item item, Write.Placement placement) {
    Write write = item.write();
    write.placements.put(item.value(), placement);
    if (committed.get(session(write)) instanceof Write previous
        && previous.acknowledgedNanos <= write.beganNanos) {
      previous.completedNanos = nanos.getAsLong();
      committed.remove(session(write));
    }
  }

  private static List<String> session(Write write) {
    return List.of(write.producer.name(), write.cluster);
  }

  /// One more request has carried this write.
  public void sent(Write write) {
    write.requests++;
  }

  /// One of its requests has failed without a fault that explains it.
  public void failedNeedlessly(Write write) {
    write.needlessFailures++;
  }

  /// The partitions have acknowledged all records of this write.
  public void stored(Write write) {
    write.storedNanos = nanos.getAsLong();
  }

  public void acknowledged(Write write) {
    write.acknowledgedNanos = nanos.getAsLong();
    if (write.isTransaction()) {
      committed.put(session(write), write);
    } else {
      write.completedNanos = write.acknowledgedNanos;
    }
  }

  /// With `acks=1`, which promises less than [#acknowledged].
  public void acknowledgedByLeader(Write write, int broker) {
    leaderAcks.add(
        new ReplacedLeadersLoseNothing.Ack(write.items.getLast(), broker - 1, nanos.getAsLong()));
  }

  public void committing(Write write) {
    write.committing = true;
  }

  public void aborted(Write write) {
    write.aborted = true;
  }

  public void delivered(Program.Client consumer, String cluster, String value) {
    deliveryNanos(consumer, cluster).putIfAbsent(item(value).value(), nanos.getAsLong());
  }

  public void readByGuest(String cluster, String topic) {
    guestReadNanos.put(List.of(cluster, Topology.sharedName(topic)), nanos.getAsLong());
  }

  public void matched(String topic) {
    matchedTopics.add(Topology.sharedName(topic));
  }

  Set<String> deliveredTo(Program.Client consumer, String cluster) {
    return deliveryNanos(consumer, cluster).keySet();
  }

  Map<String, Long> deliveryNanos(Program.Client consumer, String cluster) {
    return deliveries.computeIfAbsent(
        List.of(consumer.name(), cluster), _ -> new LinkedHashMap<>());
  }

  Write.Item item(Record record) {
    return item(valueOf(record));
  }

  Write.Item item(String value) {
    Write.Item item = items.get(value);
    if (item == null) {
      throw NothingInvented.unknown(value);
    }
    return item;
  }

  /// Whether the cluster acknowledged a write that began at that time or later.
  public boolean hasWritten(Program.Client producer, String cluster, long sinceNanos) {
    return writes.reversed().stream()
        .takeWhile(write -> write.beganNanos >= sinceNanos)
        .anyMatch(write ->
            write.isAcknowledged()
                && write.producer.equals(producer)
                && write.cluster.equals(cluster));
  }

  public boolean hasWorked(Program.Client client, String cluster) {
    return hasWritten(client, cluster, 0)
        || !deliveredTo(client, cluster).isEmpty()
        || (client.kind() == ClientKind.GUEST
            && guestReadNanos.containsKey(List.of(cluster, client.topic())));
  }

  public long committedTransactions() {
    return writes.stream().filter(it -> it.isTransaction() && it.isAcknowledged()).count();
  }

  public long writeCount() {
    return writes.size();
  }

  public long sentRecords() {
    return items.size();
  }

  public long acknowledgedRecords() {
    return items.values().stream().filter(item -> item.write().isAcknowledged()).count();
  }

  public long deliveredRecords() {
    return deliveries.values().stream().mapToLong(Map::size).sum();
  }
}
