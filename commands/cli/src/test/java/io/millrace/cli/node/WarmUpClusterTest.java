package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.NodeConfig;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.wire.BatchFormat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class WarmUpClusterTest {
  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT, PLAINTEXT, GSSAPI, SASL_PLAINTEXT, PLAIN",
    "SASL_SSL, SSL, SCRAM-SHA-256, SASL_SSL, SCRAM-SHA-512"
  })
  void servesAuthenticatedClientsWithTheNodesProtocols(
      String clients, String brokers, String mechanism, String usedProtocol, String usedMechanism)
      throws Exception {
    var real =
        NodeConfig.parse(
            Map.of(
                "listeners",
                "OUTSIDE://127.0.0.1:1,INSIDE://127.0.0.1:2,CONTROLLER://127.0.0.1:3",
                "inter.broker.listener.name",
                "INSIDE",
                "listener.security.protocol.map",
                "OUTSIDE:%s,INSIDE:%s,CONTROLLER:%2$s".formatted(clients, brokers),
                "listener.name.outside.sasl.enabled.mechanisms",
                mechanism,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
    var shape = new LoadShape(2, 2, 2, BatchFormat.single(100), 1, 100);

    try (var cluster = new WarmUpCluster(real)) {
      while (!cluster.isComplete()) {
        cluster.startBroker();
      }
      Map<String, Object> config = cluster.clientConfig();
      assertThat(config)
          .containsEntry("security.protocol", usedProtocol)
          .containsEntry("sasl.mechanism", usedMechanism);
      try (var load = new LoadRun(config, shape, "test-", Duration.ofMinutes(2))) {
        load.createTopic(WarmUpCluster.BROKERS, Map.of());
        load.connect(1);
        load.run(100, 0.2);

        assertThat(load.verdict().acknowledged()).isEqualTo(20);
        assertThat(load.commit()).isPositive();
      }
    }
  }
}
