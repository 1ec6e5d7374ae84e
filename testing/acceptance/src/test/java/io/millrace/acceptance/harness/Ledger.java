package io.millrace.acceptance.harness;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// What the applications were promised, and where the cluster has broken a promise.
///
/// Each record has a unique id in a header. A record is *required* once it is acknowledged or has
/// been read, and until an operation [releases][#release] it.
public final class Ledger {
  private static final String ID = "id";

  /// A record at its position, with a hash of its value.
  public record Entry(long id, int partition, long offset, String key, int valueHash) {
    public static Entry of(ConsumerRecord<String, String> record) {
      return new Entry(
          Long.parseLong(Utils.utf8(record.headers().lastHeader(ID).value())),
          record.partition(),
          record.offset(),
          record.key(),
          Objects.hashCode(record.value()));
    }

    public static Entry of(int partition, Record stored) {
      return new Entry(
          Long.parseLong(Utils.utf8(stored.headers()[0].value())),
          partition,
          stored.offset(),
          Utils.utf8(stored.key()),
          stored.hasValue() ? Utils.utf8(stored.value()).hashCode() : 0);
    }

    public boolean isSupersededBy(Entry later) {
      return later.partition == partition && later.key.equals(key) && later.offset > offset;
    }
  }

  /// A record that an application is about to send.
  public record Draft(long id, ProducerRecord<String, String> record) {
    public Entry at(int partition, long offset) {
      return new Entry(id, partition, offset, record.key(), Objects.hashCode(record.value()));
    }
  }

  private final Map<String, Map<Long, Entry>> required = new TreeMap<>();

  /// Records of transactions that their producer has not tried to commit.
  private final Set<Long> uncommitted = new HashSet<>();

  /// Records that may have been written, although no acknowledgement has arrived.
  private final Set<Long> inDoubt = new HashSet<>();

  /// By the id of each of their records, the transactions whose commit is in doubt. Each has its
  /// records with their topics.
  private final Map<Long, Map<Entry, String>> commitsInDoubt = new HashMap<>();

  private final Set<Long> delivered = new HashSet<>();

  /// By topic, the records that the group has committed, or the queue has accepted.
  private final Map<String, Set<Long>> consumed = new HashMap<>();

  private final List<String> violations = new ArrayList<>();
  private long nextId;

  /// @param padding the approximate size of the value; negative for a tombstone
  public synchronized Draft draft(
      String topic, @Nullable Integer partition, String key, int padding) {
    long id = nextId++;
    String value = padding < 0 ? null : "record-" + id + "." + "x".repeat(padding);
    var record = new ProducerRecord<>(topic, partition, key, value);
    record.headers().add(ID, Utils.utf8(Long.toString(id)));
    uncommitted.add(id);
    return new Draft(id, record);
  }

  /// Call it before a record is sent outside a transaction.
  public synchronized void attempt(Draft draft) {
    uncommitted.remove(draft.id());
    inDoubt.add(draft.id());
  }

  /// Call it before a transaction commits. If one of its records is read, all are required.
  ///
  /// @param topics by record
  public synchronized void attemptCommit(Map<Entry, String> topics) {
    var transaction = new HashMap<>(topics);
    for (Entry entry : topics.keySet()) {
      uncommitted.remove(entry.id());
      commitsInDoubt.put(entry.id(), transaction);
    }
  }

  public synchronized void acknowledge(String topic, Entry entry) {
    resolveDoubt(topic, entry);
    require(topic, entry);
  }

  private void resolveDoubt(String topic, Entry entry) {
    if (inDoubt.remove(entry.id())) {
      require(topic, entry);
    } else if (commitsInDoubt.get(entry.id()) instanceof Map<Entry, String> transaction) {
      transaction.forEach((sibling, itsTopic) -> require(itsTopic, sibling));
      commitsInDoubt.values().removeIf(it -> it == transaction);
    }
  }

  public synchronized void require(String topic, Entry entry) {
    required.computeIfAbsent(topic, _ -> new TreeMap<>()).put(entry.id(), entry);
  }

  public synchronized List<Entry> required(String topic) {
    return List.copyOf(required.getOrDefault(topic, Map.of()).values());
  }

  /// These records may be missing from the topic from now on.
  public synchronized void release(String topic, Predicate<Entry> released) {
    required.getOrDefault(topic, new HashMap<>()).values().removeIf(released);
    for (Map<Entry, String> transaction : commitsInDoubt.values()) {
      transaction
          .entrySet()
          .removeIf(it -> it.getValue().equals(topic) && released.test(it.getKey()));
    }
  }

  /// A `read_committed` consumer has received this record.
  public synchronized void deliver(String topic, Entry entry) {
    delivered.add(entry.id());
    resolveDoubt(topic, entry);
    if (uncommitted.contains(entry.id())) {
      violations.add("an uncommitted record was delivered: " + entry);
    }
    if (consumed.getOrDefault(topic, Set.of()).contains(entry.id())) {
      violations.add("a consumed record of " + topic + " was delivered again: " + entry);
      forgetConsumed(List.of(topic));
    }
  }

  /// The cluster has acknowledged that the record's consumer is done with it.
  public synchronized void consume(String topic, Entry entry) {
    consumed.computeIfAbsent(topic, _ -> new HashSet<>()).add(entry.id());
  }

  /// No fault explains an unreadable record, an internal error of a broker, or an exception outside
  /// Kafka's own. Only the Java client's race with a revocation also throws one of the last kind.
  public synchronized void onConsumerError(Throwable error) {
    boolean explained =
        error instanceof KafkaException
            || String.valueOf(error.getMessage()).startsWith("No current assignment");
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      explained &=
          !(cause instanceof CorruptRecordException
              || cause instanceof InvalidRecordException
              || cause instanceof SerializationException
              || cause instanceof UnknownServerException);
    }
    if (!explained) {
      violations.add("a consumer failed with " + error);
    }
  }

  /// The records of these topics may be delivered again.
  public synchronized void forgetConsumed(List<String> topics) {
    topics.forEach(consumed::remove);
  }

  public synchronized List<Entry> undelivered(String topic) {
    return required(topic).stream().filter(it -> !delivered.contains(it.id())).toList();
  }

  /// Compares a whole topic, as a `read_committed` consumer has read it, with its required records.
  /// A missing record is reported once.
  ///
  /// @param compacted whether a later record of the same key excuses a missing one
  public synchronized void compare(String topic, List<Entry> read, boolean compacted) {
    Map<Long, Entry> found = new HashMap<>();
    List<Entry> duplicates = new ArrayList<>();
    for (Entry entry : read) {
      if (found.putIfAbsent(entry.id(), entry) != null) {
        duplicates.add(entry);
      } else {
        resolveDoubt(topic, entry);
      }
    }
    Map<String, List<Entry>> byKey = read.stream().collect(groupingBy(Entry::key));
    Predicate<Entry> superseded =
        it ->
            compacted
                && !found.containsKey(it.id())
                && byKey.getOrDefault(it.key(), List.of()).stream().anyMatch(it::isSupersededBy);
    List<Entry> missing =
        required(topic).stream()
            .filter(it -> !it.equals(found.get(it.id())) && !superseded.test(it))
            .toList();
    report(topic, "missing or changed", missing);
    report(topic, "duplicated", duplicates);
    report(
        topic, "uncommitted", read.stream().filter(it -> uncommitted.contains(it.id())).toList());
    release(topic, Set.copyOf(missing)::contains);
  }

  /// Compares the records of one partition with the numbers from 0 on, which need no id header.
  ///
  /// @param hasGaps whether other records lie between them. If not, a number is also its offset
  /// @return the violations
  public static List<String> compareNumbers(
      String topic, List<ConsumerRecord<String, String>> read, boolean hasGaps) {
    var ledger = new Ledger();
    for (long number = 0; number < read.size(); number++) {
      ledger.require(topic, new Entry(number, 0, number, "", Long.toString(number).hashCode()));
    }
    List<Entry> entries = new ArrayList<>();
    for (var record : read) {
      long offset = hasGaps ? entries.size() : record.offset();
      entries.add(
          new Entry(Long.parseLong(record.value()), 0, offset, "", record.value().hashCode()));
    }
    ledger.compare(topic, entries, false);
    return ledger.takeViolations();
  }

  private void report(String topic, String fault, List<Entry> entries) {
    if (!entries.isEmpty()) {
      violations.add(
          "%s has %s %s records, from %s to %s"
              .formatted(topic, entries.size(), fault, entries.getFirst(), entries.getLast()));
    }
  }

  /// The violations since the last call.
  public synchronized List<String> takeViolations() {
    List<String> taken = List.copyOf(violations);
    violations.clear();
    return taken;
  }
}
