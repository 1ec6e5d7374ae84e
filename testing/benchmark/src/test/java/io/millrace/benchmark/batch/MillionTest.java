package io.millrace.benchmark.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MillionTest {
  @ParameterizedTest
  @CsvSource({"5, 0", "60, 56", "170, 162", "5000, 1000"})
  void findsTheLargestSustainedSize(double capacity, double found) throws IOException {
    Million.Probe probe =
        bytes ->
            new Measurement(Map.of(Metric.P99_MS, bytes / 10.0), 0, "")
                .with(Metric.RECORDS_PER_SECOND, 1e6 * Math.min(1, capacity / bytes));

    Measurement result = Million.search(probe.at(100), probe);

    assertThat(result.values())
        .containsEntry(Metric.LARGEST_RECORD_BYTES, found)
        .containsEntry(Metric.P99_MS, 10.0);
    assertThat(result.values().getOrDefault(Metric.LARGEST_RECORD_P99_MS, 0.0))
        .isEqualTo(found / 10);
  }
}
