package io.millrace.benchmark.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  @Test
  void endsAfterTwoConsecutiveSettledRuns() {
    assertThat(continues(100, 0, 50, 2, 20, 3, 1)).containsExactly(true, true, true, true, false);
  }

  @Test
  void endsAtItsLimit() {
    assertThat(continues(30, 0, 50, 50, 50)).containsExactly(true, true, false);
  }

  @Test
  void waitsForTheLoadGeneratorToo() {
    assertThat(continues(100, 3, 0, 0, 0)).containsOnly(true);
  }

  @Test
  void aRowThatReportsNoCompilationGetsOneRun() {
    assertThat(
            new WarmUp(100)
                .continuesAfter(new Measurement(Map.of(Metric.SECONDS, 1.0), 0, ""), 1, 1))
        .isFalse();
  }

  /// The decision after each run of ten seconds.
  private static List<Boolean> continues(int maxSeconds, double clientSeconds, double... percents) {
    var warmUp = new WarmUp(maxSeconds);
    return DoubleStream.of(percents)
        .mapToObj(percent -> new Measurement(Map.of(Metric.JIT_PERCENT, percent), 0, ""))
        .map(run -> warmUp.continuesAfter(run, 10, clientSeconds))
        .toList();
  }
}
