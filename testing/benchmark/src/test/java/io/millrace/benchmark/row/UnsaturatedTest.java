package io.millrace.benchmark.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnsaturatedTest {
  @Test
  void halvesTheRateUntilHalfACoreIsIdleAndKeepsTheFirstRun() throws IOException {
    Measurement result = Unsaturated.add(run(4_000, 0.1), 4_000, rate -> run(rate, 600 / rate));

    assertThat(result.values())
        .containsEntry(Metric.P99_MS, 40.0)
        .containsEntry(Metric.UNSATURATED_RECORDS_PER_SECOND, 1_000.0)
        .containsEntry(Metric.UNSATURATED_P99_MS, 10.0);
  }

  @Test
  void reportsNoUnsaturatedLatencyIfNoRateLeavesHalfACore() throws IOException {
    assertThat(Unsaturated.add(run(4_000, 0.1), 4_000, rate -> run(rate, 0.4)).values())
        .doesNotContainKey(Metric.UNSATURATED_P99_MS);
  }

  @Test
  void aBacklogOnAnIdleMachineLowersTheRateToo() throws IOException {
    Measurement result = Unsaturated.add(run(300_000, 1), 300_000, rate -> run(rate, 1));

    assertThat(result.value(Metric.UNSATURATED_RECORDS_PER_SECOND)).isEqualTo(75_000);
  }

  @Test
  void onlyTheBacklogLowersTheRateIfNoIdleCpuIsRequired() throws IOException {
    Measurement result = Unsaturated.add(run(300_000, 0), 300_000, 0, rate -> run(rate, 0));

    assertThat(result.value(Metric.UNSATURATED_RECORDS_PER_SECOND)).isEqualTo(75_000);
  }

  @Test
  void aDisturbedStepMakesTheRunNoisy() throws IOException {
    Measurement result =
        Unsaturated.add(run(4_000, 0.1), 4_000, rate -> run(rate, 1).withForeign(0.2));

    assertThat(result.noisy(0.1)).isTrue();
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
