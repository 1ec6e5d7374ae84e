package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three brokers whose internal topics have one replica, as after growing from a single broker.
@OnlyMillrace
class InternalTopicReplicasTest {

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("internal-replicas"),
          "offsets.topic.replication.factor=1",
          "offsets.topic.num.partitions=1",
          "transaction.state.log.replication.factor=1",
          "transaction.state.log.num.partitions=1");

  @Test
  void theCommandsThatHealthPrintsLetOffsetsSurviveTheirFirstBroker() {
    CLUSTER.millrace("topic", "create", "orders", "-p", "1");
    var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
    try (Clients clients = new Clients(CLUSTER.bootstrap(), Map.of())) {
      Clients.get(clients.admin().alterConsumerGroupOffsets("billing", offsets).all());
      Clients.get(clients.admin().fenceProducers(List.of("payments")).all());
      int first = CLUSTER.partition("__consumer_offsets").get("leader").asInt();

      List<String> remedies = remedies();
      assertThat(remedies).hasSize(2);
      for (String remedy : remedies) {
        for (String command : remedy.substring(remedy.indexOf("millrace ")).split(" && ", -1)) {
          CLUSTER.millrace(command.substring("millrace ".length()).split(" "));
        }
      }
      assertThat(remedies()).isEmpty();

      CLUSTER.kill(first);
      assertThat(clients.committed("billing")).isEqualTo(offsets);
    }
  }

  private static List<String> remedies() {
    return CLUSTER
        .json("health", "--wait", "60")
        .get("problems")
        .valueStream()
        .filter(problem -> problem.get("kind").asText().equals("internal_topic_replicas"))
        .map(problem -> problem.get("remedy").asText())
        .toList();
  }
}
