package io.millrace.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.ReleaseCheck.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReleaseCheckTest {
  /// The release measures 100 in each round.
  private static ReleaseCheck check(double foreign, double... build) {
    RunLog ours = new RunLog(0.1);
    RunLog release = new RunLog(0.1);
    for (double micros : build) {
      ours.add(new Measurement(Map.of(Metric.CPU_MICROS_PER_REQUEST, micros), foreign, ""));
      release.add(new Measurement(Map.of(Metric.CPU_MICROS_PER_REQUEST, 100.0), 0, ""));
    }
    var row = new Report.Row("small-1", "", List.of(ours, release));
    return new ReleaseCheck(new Report(Map.of(), List.of("millrace", "other"), List.of(row)));
  }

  @Test
  void aDifferenceWithinTheResolutionPasses() {
    assertThat(check(0, 109, 105, 150).verdict()).isEqualTo(Verdict.PASSED);
  }

  @Test
  void aBuildThatLosesEveryRoundIsWorse() {
    ReleaseCheck check = check(0, 112, 104, 130);

    assertThat(check.verdict()).isEqualTo(Verdict.WORSE);
    assertThat(check.text()).contains("ratio  1.12, limit 1.10: worse").endsWith("check: worse");
  }

  @Test
  void roundsThatDisagreeAreInconclusive() {
    assertThat(check(0, 120, 95, 130).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
  }

  @Test
  void noisyRunsOrASingleRoundNeitherPassNorFail() {
    assertThat(check(0.5, 50, 50, 50).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    assertThat(check(0.5, 200, 200, 200).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    assertThat(check(0, 200).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
  }
}
