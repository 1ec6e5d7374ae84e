package io.millrace.acceptance.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.CutsPower;
import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions write to a synced topic and to one with `write.caching`. A cut may lose records of
/// the second, but must leave no transaction hanging in either.
@CutsPower
@OnlyMillrace
class MixedCachingTest {

  /// The first transaction's records are on the disk, and its marker may not be. The second one is
  /// open, and its coordinator's entry may not be on the disk.
  @ParameterizedTest(name = "the brokers' default is write.caching={0}")
  @ValueSource(booleans = {true, false})
  void aCutLeavesNoTransactionHanging(boolean brokersCache) {
    try (var cluster = new MachineCluster(FileSystem.XFS)) {
      cluster.with("write.caching", brokersCache).node(1).start().awaitReady();
      Clients clients = cluster.clients();
      var opposite = Map.of("write.caching", Boolean.toString(!brokersCache));
      String synced = clients.topic("synced", 1, brokersCache ? opposite : Map.of());
      String cached = clients.topic("cached", 1, brokersCache ? Map.of() : opposite);
      List<String> topics = List.of(synced, cached);
      var first = clients.producer("transactional.id", "first", "transaction.timeout.ms", 20_000);
      var second = clients.producer("transactional.id", "second", "transaction.timeout.ms", 10_000);
      try {
        write(first, topics, "committed");
        cluster.writeBack();
        first.commitTransaction();
        topics.forEach(it -> Workload.awaitNoOpenTransaction(clients, it));
        write(second, topics, "open");

        cluster.cutPower();
      } finally {
        first.close(Duration.ZERO);
        second.close(Duration.ZERO);
      }

      cluster.start().node(1).awaitReady();
      topics.forEach(it -> Workload.awaitNoOpenTransaction(clients, it));
      assertThat(values(clients, synced, "read_uncommitted")).containsExactly("committed", "open");
      assertThat(values(clients, synced, "read_committed")).containsExactly("committed");
      assertThat(values(clients, cached, "read_committed")).isSubsetOf("committed");
    }
  }

  private static void write(Producer<String, String> producer, List<String> topics, String value) {
    producer.initTransactions();
    producer.beginTransaction();
    topics.forEach(it -> Clients.get(producer.send(new ProducerRecord<>(it, value))));
  }

  private static List<String> values(Clients clients, String topic, String isolation) {
    var records = clients.readAll(topic, "isolation.level", isolation);
    return records.stream().map(ConsumerRecord::value).toList();
  }
}
