package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.rolling.Pipeline;
import io.millrace.acceptance.rolling.RollingCluster;
import io.millrace.acceptance.rolling.Software;
import java.io.IOException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

/// Replaces a running Kafka cluster node by node, and goes back. Brokers go first both times, so
/// each kind of broker also runs under the other kind of controller.
@OnlyMillrace
class LiveReplacementTest {

  @Test
  void kafka44() throws IOException {
    replaceAndGoBack(Software.kafka(Suite.classPath()));
  }

  @Test
  void kafka39() throws IOException {
    replaceAndGoBack(Software.kafka(Suite.classPathOfKafka("3.9")));
  }

  private static void replaceAndGoBack(Software kafka) throws IOException {
    try (var cluster = RollingCluster.separateWithSasl(kafka);
        var load = new Pipeline(cluster)) {
      load.roll(RollingCluster.BROKERS, Software.CURRENT);
      assertThatThrownBy(cluster::validateMinInSyncRacks)
          .isInstanceOf(InvalidConfigurationException.class);
      load.roll(cluster.voters(), Software.CURRENT);
      Await.untilAsserted("region settings are accepted", cluster::validateMinInSyncRacks);

      load.roll(RollingCluster.BROKERS, kafka);
      assertThatThrownBy(cluster::validateMinInSyncRacks)
          .hasMessageContaining("nodes [1, 2, 3] run Apache Kafka");
      load.roll(cluster.voters(), kafka);

      load.verify();
    }
  }
}
