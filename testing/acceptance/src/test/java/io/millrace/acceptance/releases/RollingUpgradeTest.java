package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.rolling.Pipeline;
import io.millrace.acceptance.rolling.RollingUpgrade;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Upgrades a running cluster from the latest release, and rolls it back.
@OnlyMillrace
class RollingUpgradeTest {

  @Test
  void upgradesFromTheLatestReleaseAndRollsBackUnderLoad() throws IOException {
    Software previous = Software.millrace(ReleaseBuild.classPath(Release.latest()));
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
      Await.untilAsserted(
          "region settings are accepted", () -> RollingUpgrade.validateMinInSyncRacks(cluster));
      String current = Millrace.command("--version").run().expectSuccess().out().split(" ", -1)[1];
      assertThat(cluster.succeed("broker list").lines())
          .map(line -> line.replaceFirst(".*  version ", ""))
          .containsExactly(current, current, "before 0.9, or Kafka");
      load.roll(List.of(3), Software.MILLRACE);

      load.roll(RollingUpgrade.BROKERS, previous);

      load.verify();
    }
  }
}
