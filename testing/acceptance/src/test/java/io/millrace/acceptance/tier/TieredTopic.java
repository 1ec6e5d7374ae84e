package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Suite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/// A partition that keeps one segment on disk, and what was acknowledged of it.
final class TieredTopic {
  /// Of a node that tiers without delay.
  static final List<String> QUICK =
      List.of(
          "remote.log.manager.task.interval.ms=200",
          "log.retention.check.interval.ms=200",
          "log.initial.task.delay.ms=200",
          "log.segment.delete.delay.ms=200",
          "trash.retention.ms=0",
          "rlmm.config.remote.log.metadata.topic.num.partitions=3",
          "offsets.topic.num.partitions=1",
          "transaction.state.log.num.partitions=1");

  /// More than a segment holds.
  private static final int RECORDS = 120;

  final String name = Suite.unique("tiered");
  final TopicPartition partition = new TopicPartition(name, 0);

  /// Keys by offset.
  final NavigableMap<Long, String> committed = new TreeMap<>();

  final NavigableMap<Long, String> all = new TreeMap<>();

  private Clients clients;
  private int written;

  TieredTopic(Clients clients, int replicas) {
    this.clients = clients;
    clients.create(
        new NewTopic(name, 2, (short) replicas)
            .configs(
                Map.of(
                    "remote.storage.enable",
                    "true",
                    "segment.bytes",
                    "1048576",
                    "local.retention.bytes",
                    "1")));
  }

  /// Goes on in another cluster, which has the offsets below `end`.
  void moveTo(Clients others, long end) {
    clients = others;
    committed.tailMap(end).clear();
    all.tailMap(end).clear();
  }

  /// A new idempotent producer closes at least one segment.
  void write() {
    try (var producer = clients.producer()) {
      committed.putAll(send(producer, RECORDS));
    }
  }

  /// Commits a transaction, and aborts one that spans three segments.
  void transact() {
    try (var producer = clients.producer("transactional.id", name)) {
      producer.initTransactions();
      producer.beginTransaction();
      committed.putAll(send(producer, 10));
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, 2 * RECORDS);
      producer.abortTransaction();
    }
  }

  void trim(long start) {
    clients.trim(partition, start);
    committed.headMap(start).clear();
    all.headMap(start).clear();
  }

  /// Until only the active segment is local: no segment holds more than 104 records and 2 markers.
  void awaitOffloaded() {
    Await.until(
        name + " leaves the disk",
        () -> offset(OffsetSpec.latest()) - offset(OffsetSpec.earliestLocal()),
        local -> local <= 106);
  }

  long offset(OffsetSpec which) {
    return clients.offset(partition, which);
  }

  void assertReadable() {
    assertThat(read("read_committed")).isEqualTo(lines(committed));
    assertThat(read("read_uncommitted")).isEqualTo(lines(all));
  }

  /// `offset TAB key` of each.
  static List<String> lines(Map<Long, String> records) {
    return records.entrySet().stream().map(each -> each.getKey() + "\t" + each.getValue()).toList();
  }

  private List<String> read(String isolation) {
    var records = clients.readAll(name, "isolation.level", isolation);
    assertThat(records).allMatch(record -> record.value().equals(value(record.key())));
    return records.stream().map(record -> record.offset() + "\t" + record.key()).toList();
  }

  private Map<Long, String> send(Producer<String, String> producer, int records) {
    Map<String, Future<RecordMetadata>> sent = new HashMap<>();
    for (int i = 0; i < records; i++) {
      String key = "key-%06d".formatted(written++);
      sent.put(key, producer.send(new ProducerRecord<>(name, 0, key, value(key))));
    }
    Map<Long, String> acknowledged = new TreeMap<>();
    sent.forEach((key, answer) -> acknowledged.put(get(answer).offset(), key));
    all.putAll(acknowledged);
    return acknowledged;
  }

  private static String value(String key) {
    return key.repeat(1_000);
  }
}
