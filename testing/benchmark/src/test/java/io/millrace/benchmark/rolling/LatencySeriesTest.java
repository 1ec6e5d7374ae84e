package io.millrace.benchmark.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class LatencySeriesTest {
  private static LatencySeries series(int calmSeconds, double... p99Ms) {
    var series = new LatencySeries(calmSeconds);
    Arrays.stream(p99Ms).forEach(series::add);
    return series;
  }

  @Test
  void settlesAfterTheLastSecondAboveTwiceTheUndisturbedLatency() {
    LatencySeries series = series(2, 20, 15, 900, 30, 41, 40, 12);

    assertThat(series.worstMs()).isEqualTo(900);
    assertThat(series.calmSince()).isEqualTo(5);
    assertThat(series.hasSettledSince(3)).isTrue();
  }

  @Test
  void calmSecondsBeforeTheLastElectionDoNotCount() {
    assertThat(series(2, 5, 5, 900, 5, 5, 5).hasSettledSince(5)).isFalse();
  }

  @Test
  void aSecondWithoutRecordsIsNotCalm() {
    LatencySeries series = series(2, 1, 1, 9, Double.NaN, 10);

    assertThat(series.calmSince()).isEqualTo(4);
    assertThat(series.hasSettledSince(2)).isFalse();
    assertThat(series.worstMs()).isEqualTo(10);
  }

  @Test
  void onePauseBeforeTheRestartsSetsNeitherTheLimitNorTheWorstSecond() {
    LatencySeries series = series(10, 6, 6, 500, 6, 6, 6, 7, 6, 6, 6, 100);

    assertThat(series.undisturbedMs()).isEqualTo(7);
    assertThat(series.worstMs()).isEqualTo(100);
    assertThat(series.calmSince()).isEqualTo(11);
  }
}
