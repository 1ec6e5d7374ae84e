package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A greedy client is held to its quota, in virtual time.
class QuotaTest {

  /// That it gets no more at any time is judged by the run's own invariant.
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aGreedyClientGetsItsRateAndOthersNoticeNothing(long seed) {
    double[] figures = RUNS.greedy(seed);
    assertThat(figures[0] / 1_000).as("the others' longest gap in ms").isBetween(10.0, 60.0);
    assertThat(figures[1]).as("of its quota for writing").isBetween(0.8, 1.3);
    assertThat(figures[2]).as("of its quota for reading").isBetween(0.8, 1.3);
  }
}
