package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The controller has neither a listener nor a password in common with the brokers.
@OnlyMillrace
class DedicatedControllerRepairTest {
  private static final String BROKER =
      """
      process.roles=broker
      listener.security.protocol.map=CLIENTS:PLAINTEXT,NODES:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
      inter.broker.listener.name=NODES
      sasl.enabled.mechanisms=PLAIN
      sasl.mechanism.inter.broker.protocol=PLAIN
      listener.name.nodes.plain.sasl.jaas.config=\
      org.apache.kafka.common.security.plain.PlainLoginModule required \
      username="node" password="secret" user_node="secret";
      """;

  @AutoClose private final TestCluster cluster = new TestCluster();

  @Test
  void aDeadBrokerIsReplaced() {
    cluster.add(9).with("process.roles=controller").listeners("CONTROLLER:PLAINTEXT");
    for (int id = 1; id <= 4; id++) {
      cluster.add(id).listeners("CLIENTS", "NODES").with(BROKER);
    }
    cluster
        .staticQuorum("CONTROLLER")
        .with(
            """
            balancer.mode=repair
            balancer.repair.after.ms=1000
            balancer.disk.full.percent=100
            """);
    cluster.start().awaitReady();
    try (Clients clients = new Clients(cluster.node(1).address("CLIENTS"))) {
      clients.create(new NewTopic("orders", Map.of(0, List.of(1, 2, 3))));
      cluster.node(3).stop();
      assertThat(Await.until("the repair", () -> inSync(clients), it -> it.contains(4)))
          .containsExactlyInAnyOrder(1, 2, 4);
    }
  }

  private static Set<Integer> inSync(Clients clients) {
    return clients.describe("orders").partitions().getFirst().isr().stream()
        .map(Node::id)
        .collect(Collectors.toSet());
  }
}
