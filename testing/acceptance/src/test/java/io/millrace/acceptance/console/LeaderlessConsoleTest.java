package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One of a topic's two partitions has no leader. Nothing may look whole without it.
@OnlyMillrace
class LeaderlessConsoleTest {
  private static final int PORT = FreePorts.chooseOne();
  private static final String TOPIC = "orders";
  private static final String REFUSAL =
      "503 {\"error\":\"The leader of partition 1 of orders does not respond\"}";
  private static final int KEYS = 20;

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("leaderless"), PreferredLeaders.DISABLED);

  private static String lostKey = "";
  private static String keptKey = "";
  private static int kept;

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @BeforeAll
  static void loseALeader() throws IOException {
    Files.writeString(
        CLUSTER.directory().resolve("node-1.properties"),
        "console.listener=127.0.0.1:" + PORT + "\n",
        StandardOpenOption.APPEND);
    CLUSTER.restart(1);
    try (Clients clients = new Clients(CLUSTER.bootstrap());
        Producer<String, String> producer = clients.producer()) {
      var topic = new NewTopic(TOPIC, Map.of(0, List.of(2), 1, List.of(3)));
      clients.create(topic);
      for (int i = 0; i < KEYS; i++) {
        String key = "key-" + i;
        if (Clients.get(producer.send(new ProducerRecord<>(TOPIC, key, "value"))).partition()
            == 1) {
          lostKey = key;
        } else {
          keptKey = key;
          kept++;
        }
      }
      var start = new OffsetAndMetadata(0);
      var commits =
          Map.of(new TopicPartition(TOPIC, 0), start, new TopicPartition(TOPIC, 1), start);
      Clients.get(clients.admin().alterConsumerGroupOffsets("billing", commits).all());
    }
    loseTheLeader();
  }

  private static void loseTheLeader() {
    CLUSTER.kill(3);
    Await.untilTrue("the partition has no leader", () -> CLUSTER.run("health").exitCode() != 0);
  }

  @Test
  void theTopicIsInTrouble() {
    console.answers("topics?only=trouble&q=orders", "\"matching\":1");
  }

  @Test
  void aSearchForAKeyOfThatPartitionSaysThatItIsNotWhole() {
    console.answers("messages?topic=orders&q=key:" + lostKey, "\"reason\":\"unavailable\"");
  }

  @Test
  void aKeyOfTheOtherPartitionIsFound() {
    console.answers("messages?topic=orders&q=key:" + keptKey, "\"text\":\"" + keptKey + "\"");
  }

  @Test
  void anExportIsRefusedUnlessItLeavesThatPartitionOut() {
    console.answers("messages/export?topic=orders", REFUSAL);
    console.answers("messages/export?topic=orders&q=p:0", keptKey);
  }

  @Test
  void aLiveTailTakesThatPartitionInWhenItIsLedAgain() throws Exception {
    try (Stream<String> tail = console.lines("messages?topic=orders&follow=1");
        Clients clients = new Clients(CLUSTER.bootstrap());
        Producer<String, String> producer = clients.producer()) {
      CLUSTER.restart(3);
      Clients.get(producer.send(new ProducerRecord<>(TOPIC, lostKey, "newer")));

      assertThat(tail.filter(line -> line.contains(lostKey)).findFirst())
          .hasValueSatisfying(line -> assertThat(line).contains("newer"));
    } finally {
      loseTheLeader();
    }
  }

  @Test
  void aGroupIsNotMovedByHalf() {
    console.plans("'kind':'reset-group','group':'billing','to':'end'", REFUSAL);
  }

  @Test
  void deadLettersAreNotSentBackByHalf() {
    console.plans("'kind':'send-back','from':'orders'", REFUSAL);
  }

  @Test
  void aPlanToDeleteCountsTheRecordsOfOtherBrokers() {
    console.plans("'kind':'delete-topic','name':'orders'", "at least " + kept + " records");
  }
}
