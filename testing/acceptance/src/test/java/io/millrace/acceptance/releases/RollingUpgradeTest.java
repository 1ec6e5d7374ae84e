package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.rolling.Pipeline;
import io.millrace.acceptance.rolling.RollingCluster;
import io.millrace.acceptance.rolling.Software;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Upgrades a running cluster from each release, and rolls it back.
@OnlyMillrace
class RollingUpgradeTest {

  @Test
  void upgradesFromTheLatestReleaseAndRollsBackUnderLoad() throws IOException {
    upgradesAndRollsBackUnderLoad(Release.latest());
  }

  /// Each release takes two minutes.
  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.Release#all")
  void upgradesAndRollsBackUnderLoad(Release release) throws IOException {
    Software previous = Software.millrace(ReleaseBuild.classPath(release));
    try (var cluster = RollingCluster.combined(previous);
        var load = new Pipeline(cluster)) {
      cluster.stop(1);
      Program.Ended second =
          Await.until(
              "a controller is active",
              () -> cluster.safeToStop(2),
              it -> it.out().contains("voters"));
      assertThat(second.exitCode()).isOne();
      assertThat(second.out()).contains("NOT safe", "2 of 3 voters", "partition");
      cluster.start(1, Software.CURRENT);
      load.roll(List.of(2), Software.CURRENT);
      if (release.supportsRegions()) {
        Await.untilAsserted("region settings are accepted", cluster::validateMinInSyncRacks);
      } else {
        assertThatThrownBy(cluster::validateMinInSyncRacks)
            .isInstanceOf(InvalidConfigurationException.class);
      }
      load.roll(List.of(3), Software.CURRENT);
      Await.untilAsserted("region settings are accepted", cluster::validateMinInSyncRacks);

      load.roll(RollingCluster.BROKERS, previous);

      load.verify();
    }
  }
}
