package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the console says of real consumers that stand still.
@OnlyMillrace
class ConsoleReasonsTest {
  private static final int PORT = FreePorts.chooseOne();

  @RegisterExtension
  static final Broker broker = Broker.judged().with("console.listener", "127.0.0.1:" + PORT);

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @Test
  void aGroupThatHasStoppedIsReportedWhileRecordsArrive() throws Exception {
    Clients clients = broker.clients();
    String topic = clients.topic("payments", 1);
    var start = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0));
    Clients.get(clients.admin().alterConsumerGroupOffsets("left", start).all());
    try (Producer<String, String> producer = clients.producer()) {
      Await.untilAsserted(
          "the console reports the group",
          () -> {
            Clients.get(producer.send(new ProducerRecord<>(topic, "key", "value")));
            assertThat(group("left").path("reason").asText()).contains("no members");
          });
      JsonNode left = group("left");
      assertThat(left.path("state").asText()).isEqualTo("Empty");
      assertThat(left.path("kind").asText()).isEqualTo("classic");
    }
  }

  @Test
  void aGroupThatNeverCommitsIsNotSaidToKeepUp() {
    try (Consumer<String, String> consumer =
        broker.clients().consumer("group.id", "new", "enable.auto.commit", false)) {
      consumer.subscribe(List.of(broker.clients().topic("orders", 1)));

      Await.untilAsserted(
          "the console says that it has no commit",
          () -> {
            consumer.poll(Duration.ofMillis(200));
            assertThat(group("new").path("headline").asText())
                .isEqualTo("new has no committed offsets");
          });
    }
  }

  private JsonNode group(String id) throws IOException, InterruptedException {
    return console.json("group?id=" + id);
  }
}
