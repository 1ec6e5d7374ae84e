package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.rolling.Pipeline;
import io.millrace.acceptance.rolling.RollingUpgrade;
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
  @MethodSource("io.millrace.acceptance.releases.Release#earlier")
  void upgradesAndRollsBackUnderLoad(Release release) throws IOException {
    Software previous = Software.millrace(ReleaseBuild.classPath(release));
    try (var cluster = RollingUpgrade.combined().start(previous);
        var load = new Pipeline(cluster)) {
      RollingUpgrade.stop(cluster, 1);
      Program.Ended second =
          Await.until(
              "a controller is active",
              () -> cluster.run(List.of("health", "--safe-to-stop", "2")),
              it -> it.out().contains("voters"));
      assertThat(second.exitCode()).isOne();
      assertThat(second.out()).contains("NOT safe", "2 of 3 voters", "partition");
      RollingUpgrade.start(cluster, 1, Software.MILLRACE);
      load.roll(List.of(2), Software.MILLRACE);
      if (release.supportsRegions()) {
        Await.untilAsserted(
            "region settings are accepted", () -> RollingUpgrade.validateMinInSyncRacks(cluster));
      } else {
        assertThatThrownBy(() -> RollingUpgrade.validateMinInSyncRacks(cluster))
            .isInstanceOf(InvalidConfigurationException.class);
      }
      load.roll(List.of(3), Software.MILLRACE);
      Await.untilAsserted(
          "region settings are accepted", () -> RollingUpgrade.validateMinInSyncRacks(cluster));

      load.roll(RollingUpgrade.BROKERS, previous);

      load.verify();
    }
  }
}
