package io.millrace.acceptance.client;

import static io.millrace.acceptance.harness.Clients.at;
import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Transactions of the Java client: all or nothing, whoever dies.
@Smoke
class TransactionTest {
  @RegisterExtension
  static final Broker broker =
      Broker.judged().with("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200");

  private static Producer<String, String> producer(String id, Object... settings) {
    Object[] all = new Object[settings.length + 2];
    all[0] = "transactional.id";
    all[1] = id;
    System.arraycopy(settings, 0, all, 2, settings.length);
    return broker.clients().producer(all);
  }

  private static void send(Producer<String, String> producer, String topic, String value) {
    get(producer.send(new ProducerRecord<>(topic, value)));
  }

  private static List<String> committed(String topic) {
    return broker.clients().readAll(topic, "isolation.level", "read_committed").stream()
        .map(ConsumerRecord::value)
        .toList();
  }

  /// A commit returns before its markers make the records visible.
  private static void awaitCommitted(String topic, String... values) {
    assertThat(
            Await.until(
                "the markers are written",
                () -> committed(topic),
                it -> it.containsAll(List.of(values))))
        .containsExactlyInAnyOrder(values);
  }

  @Test
  void aNewProducerEndsWhatTheFormerHadOpen() {
    String topic = broker.clients().topic("fenced", 1);
    String id = Suite.unique("fenced");
    try (Producer<String, String> former = producer(id)) {
      former.initTransactions();
      former.beginTransaction();
      send(former, topic, "lost");
      try (Producer<String, String> now = producer(id)) {
        now.initTransactions();
        now.beginTransaction();
        send(now, topic, "kept");
        now.commitTransaction();
      }
      assertThatThrownBy(former::commitTransaction)
          .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
      former.close(Duration.ZERO);
    }
    awaitCommitted(topic, "kept");
  }

  @Test
  void offsetsCountWhenTheirTransactionIsCommitted() {
    String from = broker.clients().topic("from", 1);
    String to = broker.clients().topic("to", 1);
    String group = Suite.unique("copying");
    TopicPartition source = new TopicPartition(from, 0);
    try (Producer<String, String> plain = broker.clients().producer()) {
      send(plain, from, "order");
    }
    try (Consumer<String, String> consumer = broker.clients().consumer("group.id", group);
        Producer<String, String> copier = producer(group)) {
      consumer.subscribe(List.of(from));
      Await.until(
          "the order is read", () -> consumer.poll(Duration.ofMillis(100)), it -> !it.isEmpty());
      copier.initTransactions();
      for (boolean commit : new boolean[] {false, true}) {
        copier.beginTransaction();
        send(copier, to, "copy");
        copier.sendOffsetsToTransaction(
            Map.of(source, new OffsetAndMetadata(1)), consumer.groupMetadata());
        if (commit) {
          copier.commitTransaction();
        } else {
          copier.abortTransaction();
          assertThat(broker.clients().committed(group)).doesNotContainKey(source);
        }
      }
      Await.untilAsserted(
          "the offset is committed",
          () -> assertThat(at(broker.clients().committed(group), source).offset()).isOne());
    }
    awaitCommitted(to, "copy");
  }

  /// Its producer is gone: readers of committed records wait for it no longer than it said.
  @Test
  void abortsWhatNobodyEnds() {
    String topic = broker.clients().topic("hanging", 1);
    Producer<String, String> gone = producer(Suite.unique("gone"), "transaction.timeout.ms", 1_000);
    gone.initTransactions();
    gone.beginTransaction();
    send(gone, topic, "lost");
    gone.close(Duration.ZERO);
    try (Producer<String, String> plain = broker.clients().producer();
        Consumer<String, String> reader =
            broker.clients().consumer("isolation.level", "read_committed")) {
      send(plain, topic, "behind it");
      reader.assign(List.of(new TopicPartition(topic, 0)));
      ConsumerRecords<String, String> read =
          Await.until(
              "what lies behind it is read",
              () -> reader.poll(Duration.ofMillis(200)),
              it -> !it.isEmpty());
      assertThat(read).extracting(ConsumerRecord::value).containsExactly("behind it");
    }
  }

  @Test
  void goesOnOverTheBrokersDeath() {
    String topic = broker.clients().topic("killed", 3);
    try (Producer<String, String> producer = producer(Suite.unique("killed"))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, topic, "before");
      broker.kill();
      broker.start();
      send(producer, topic, "behind");
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, topic, "aborted");
      producer.abortTransaction();
    }
    awaitCommitted(topic, "before", "behind");
  }

  @Test
  void kafkaTransactionsListsAndDescribesThem() {
    String topic = broker.clients().topic("listed", 1);
    String id = Suite.unique("listed");
    try (Producer<String, String> producer = producer(id)) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, topic, "open");

      assertThat(KafkaTool.TRANSACTIONS.against(broker, "list"))
          .containsPattern(id + "\\s+1\\s+\\d+\\s+Ongoing");
      assertThat(KafkaTool.TRANSACTIONS.against(broker, "describe", "--transactional-id", id))
          .contains("Ongoing", topic + "-0");
      assertThat(
              KafkaTool.TRANSACTIONS.against(
                  broker, "describe-producers", "--topic", topic, "--partition", "0"))
          .containsPattern("\\d+\\s+0\\s+\\S+\\s+0\\s+\\d+\\s+0");
      producer.commitTransaction();
    }
    awaitCommitted(topic, "open");
  }
}
