package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Five nodes whose quorum stands in their properties (`controller.quorum.voters`), as it did in
/// Kafka before KIP-853: what an upgraded cluster still has.
@OnlyMillrace
class FiveNodesTest {
  private static final int NODES = 5;
  private static final int RECORDS = 200;

  @AutoClose
  private final TestCluster cluster =
      TestCluster.combined(NODES, "PLAINTEXT:PLAINTEXT", "CONTROLLER:PLAINTEXT");

  /// The active controller is one of the two.
  @Test
  void aStaticQuorumOfFiveLosesTwoNodesAndNoRecord() {
    String bootstrap = cluster.staticQuorum("CONTROLLER").start().bootstrap("PLAINTEXT");
    try (Clients clients = new Clients(bootstrap);
        Producer<String, String> producer =
            clients.producer("acks", "all", "reconnect.backoff.max.ms", 200)) {
      Await.until(
          "all nodes are there",
          () -> Clients.get(clients.admin().describeCluster().nodes()).size(),
          known -> known == NODES);
      QuorumInfo quorum = Clients.get(clients.admin().describeMetadataQuorum().quorumInfo());
      assertThat(quorum.voters()).extracting(QuorumInfo.ReplicaState::replicaId).hasSize(NODES);

      String topic = Suite.unique("five");
      clients.create(
          new NewTopic(topic, NODES, (short) NODES).configs(Map.of("min.insync.replicas", "3")));
      List<Future<RecordMetadata>> sent = new ArrayList<>(send(producer, topic, 0));
      kill(quorum.leaderId());
      kill(quorum.leaderId() % NODES + 1);
      sent.addAll(send(producer, topic, RECORDS));
      sent.forEach(Clients::get);

      assertThat(clients.readAll(topic))
          .extracting(record -> Integer.parseInt(record.value()))
          .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 2 * RECORDS).boxed().toList());
      assertThat(Clients.get(clients.admin().describeMetadataQuorum().quorumInfo()).leaderEpoch())
          .isGreaterThan(quorum.leaderEpoch());
    }
  }

  private static List<Future<RecordMetadata>> send(
      Producer<String, String> producer, String topic, int from) {
    return IntStream.range(from, from + RECORDS)
        .mapToObj(i -> producer.send(new ProducerRecord<>(topic, "" + i, "" + i)))
        .toList();
  }

  private void kill(int id) {
    cluster.node(id).running().handle().destroyForcibly();
  }
}
