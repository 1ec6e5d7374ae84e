package io.millrace.benchmark.keyed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyedLoadTest {
  @Test
  void halvesTheRateUntilHalfACoreIsIdleAndKeepsTheFirstRun() {
    Measurement result =
        KeyedLoad.plain(4_000)
            .withUnsaturatedLatency(run(4_000, 0.1), rate -> run(rate, 600 / rate));

    assertThat(result.values())
        .containsEntry(Metric.P99_MS, 40.0)
        .containsEntry(Metric.UNSATURATED_RECORDS_PER_SECOND, 1_000.0)
        .containsEntry(Metric.UNSATURATED_P99_MS, 10.0);
  }

  @Test
  void reportsNoUnsaturatedLatencyIfNoRateLeavesHalfACore() {
    assertThat(
            KeyedLoad.plain(4_000)
                .withUnsaturatedLatency(run(4_000, 0.1), rate -> run(rate, 0.4))
                .values())
        .doesNotContainKey(Metric.UNSATURATED_P99_MS);
  }

  private static Measurement run(double rate, double idleCores) {
    return new Measurement(
        Map.of(
            Metric.RECORDS_PER_SECOND,
            rate,
            Metric.P99_MS,
            rate / 100,
            Metric.IDLE_CORES,
            idleCores),
        0,
        "");
  }
}
