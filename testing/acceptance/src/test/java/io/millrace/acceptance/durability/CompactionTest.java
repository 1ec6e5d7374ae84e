package io.millrace.acceptance.durability;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Smoke;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// A topic with `cleanup.policy=compact` shrinks to what was said last of each key, and tells
/// everybody the same before and after.
@Smoke
class CompactionTest {

  private static final int ACCOUNTS = 50;
  private static final int ROUNDS = 120;
  private static final String PADDING = "x".repeat(1_000);

  @Test
  void keepsWhatWasSaidLast() {
    try (Broker broker = Broker.judged().with("log.cleaner.backoff.ms", "100").open()) {
      Clients clients = broker.clients();
      String topic =
          clients.topic(
              "accounts",
              1,
              Map.of(
                  "cleanup.policy", "compact",
                  "segment.bytes", "1048576",
                  "min.cleanable.dirty.ratio", "0.01",
                  "flush.ms", "100"));
      Map<String, String> balances = new TreeMap<>();
      try (Producer<String, String> producer = clients.producer("transactional.id", topic)) {
        producer.initTransactions();
        for (int round = 0; round < ROUNDS; round++) {
          boolean commits = round % 3 != 1;
          producer.beginTransaction();
          List<Future<?>> sent = new ArrayList<>();
          for (int i = 0; i < ACCOUNTS; i++) {
            String account = "account " + i;
            String balance = (i + round) % 17 == 0 ? null : round + " " + PADDING;
            sent.add(producer.send(new ProducerRecord<>(topic, account, balance)));
            if (commits) {
              balances.put(account, String.valueOf(balance));
            }
          }
          sent.forEach(Clients::get);
          if (commits) {
            producer.commitTransaction();
          } else {
            producer.abortTransaction();
          }
        }
        Await.until(
            "the topic has shrunk",
            () -> committed(clients, topic).size(),
            size -> size < ROUNDS * ACCOUNTS / 4);
        assertThat(latest(committed(clients, topic))).isEqualTo(balances);

        broker.kill();
        broker.start();

        assertThat(latest(committed(clients, topic))).isEqualTo(balances);
        producer.beginTransaction();
        get(producer.send(new ProducerRecord<>(topic, "account 0", "last")));
        producer.commitTransaction();
      }
      balances.put("account 0", "last");
      Await.until(
          "the commit is visible", () -> latest(committed(clients, topic)), balances::equals);
    }
  }

  private static List<ConsumerRecord<String, String>> committed(Clients clients, String topic) {
    return clients.readAll(topic, "isolation.level", "read_committed");
  }

  private static Map<String, String> latest(List<ConsumerRecord<String, String>> records) {
    Map<String, String> latest = new TreeMap<>();
    records.forEach(record -> latest.put(record.key(), String.valueOf(record.value())));
    return latest;
  }
}
