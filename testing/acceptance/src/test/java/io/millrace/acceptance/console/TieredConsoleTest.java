package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the console and the commands say of a tiered topic while its store goes away and comes
/// back.
@OnlyMillrace
class TieredConsoleTest {
  private static final int PORT = FreePorts.chooseOne();
  private static final Path STORE = Suite.scratchDirectory("tiered-console").resolve("store");
  private static final Path AWAY = STORE.resolveSibling("away");

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("console.listener", "127.0.0.1:" + PORT)
          .with("tier.store", "file:" + STORE)
          .with("log.retention.check.interval.ms", "200")
          .with("remote.log.manager.task.interval.ms", "200")
          .with("remote.log.manager.task.retry.backoff.max.ms", "1000")
          .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1");

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @Test
  void aStoreThatFailsIsATroubleWithItsReason() throws Exception {
    Clients clients = broker.clients();
    String topic =
        clients.topic(
            "history", 1, Map.of("remote.storage.enable", "true", "local.retention.ms", "100"));
    var partition = new TopicPartition(topic, 0);
    Files.createFile(STORE);
    try (Producer<String, String> producer = clients.producer()) {
      Clients.get(producer.send(new ProducerRecord<>(topic, "key", "value")));
    }

    console.answers("overview", "Tiered storage fails for 1 partition. The leader of " + partition);
    console.answers("overview", STORE.toString());
    console.answers("topics?only=trouble", "\"matching\":1");
    assertThat(millrace("health")).contains("warning  tiered storage fails", STORE.toString());
    assertThat(millrace("tier", "status")).contains("the leader cannot", STORE.toString());
    assertThat(millrace("tier", "status", "--json")).contains("\"failure\":");

    Files.delete(STORE);
    console.answers("overview", "All is well.");
    assertThat(millrace("health")).doesNotContain("warning");
    Await.untilAsserted(
        "the record is only in the store",
        () -> {
          assertThat(localStart(partition)).isEqualTo(1);
          assertThat(console.json("topic?name=" + topic).path("remoteBytes").asLong()).isPositive();
        });

    Files.move(STORE, AWAY);
    try (Consumer<String, String> consumer = clients.consumer()) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      Await.untilAsserted(
          "the console tells of the consumer's failure",
          () -> {
            assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
            assertThat(console.json("overview").toString())
                .contains("cannot read a remote segment");
          });
    }
  }

  private static String millrace(String... words) {
    return broker.run(words).expectSuccess().out();
  }

  private static long localStart(TopicPartition partition) {
    return broker.clients().offset(partition, OffsetSpec.earliestLocal());
  }
}
