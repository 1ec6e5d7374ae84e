package io.millrace.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KnownRatiosTest {
  private static RunLog log(double p99, double requests) {
    RunLog log = new RunLog(1);
    log.add(
        new Measurement(Map.of(Metric.P99_MS, p99, Metric.REQUESTS_PER_SECOND, requests), 0, ""));
    return log;
  }

  private static List<String> regressions(String... known) {
    Report.Row row = new Report.Row("small", "", List.of(log(1, 200), log(2, 100)));
    return KnownRatios.of(List.of(known))
        .regressions(new Report(Map.of(), List.of("a", "b"), List.of(row)));
  }

  @Test
  void acceptsWhatIsBetterOrALittleWorse() {
    assertThat(
            regressions(
                "# known", "small p99_ms 0.46", "small p99_ms 3", "small requests_per_second 2.1"))
        .isEmpty();
  }

  @Test
  void namesWhatIsWorseOrMissing() {
    assertThat(regressions("small p99_ms 0.45", "small requests_per_second 2.3", "small seconds 1"))
        .containsExactly(
            "small, latency p99 ms: the ratio is 0.50 and was 0.45",
            "small, requests 1/s: the ratio is 2.00 and was 2.30",
            "small, time s: no ratio was measured");
  }

  @Test
  void refusesAFileThatWouldCheckNothing() {
    assertThatThrownBy(() -> regressions("# none")).hasMessageContaining("no ratio");
    assertThatThrownBy(() -> regressions("small p99_ms NaN")).hasMessageContaining("NaN");
  }
}
