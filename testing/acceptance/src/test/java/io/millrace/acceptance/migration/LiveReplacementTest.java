package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.rolling.Pipeline;
import io.millrace.acceptance.rolling.RollingUpgrade;
import java.io.IOException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

/// Replaces a running Kafka cluster node by node, and goes back. Brokers go first both times, so
/// each kind of broker also runs under the other kind of controller.
@OnlyMillrace
class LiveReplacementTest {

  @Test
  void kafka44() throws IOException {
    replaceAndGoBack(Software.KAFKA);
  }

  @Test
  void kafka39() throws IOException {
    replaceAndGoBack(Software.Kafka.V3_9);
  }

  private static void replaceAndGoBack(Software kafka) throws IOException {
    try (var cluster = RollingUpgrade.separateWithSasl().start(kafka);
        var load = new Pipeline(cluster)) {
      load.roll(RollingUpgrade.BROKERS, Software.MILLRACE);
      assertThatThrownBy(() -> RollingUpgrade.validateMinInSyncRacks(cluster))
          .isInstanceOf(InvalidConfigurationException.class);
      load.roll(RollingUpgrade.voters(cluster), Software.MILLRACE);
      Await.untilAsserted(
          "region settings are accepted", () -> RollingUpgrade.validateMinInSyncRacks(cluster));

      load.roll(RollingUpgrade.BROKERS, kafka);
      assertThatThrownBy(() -> RollingUpgrade.validateMinInSyncRacks(cluster))
          .hasMessageContaining("nodes [1, 2, 3] run Apache Kafka");
      load.roll(RollingUpgrade.voters(cluster), kafka);

      load.verify();
    }
  }
}
