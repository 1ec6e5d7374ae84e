package io.millrace.toolkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateSearchTest {
  private static final RateSearch SEARCH = new RateSearch(10, 250, 100_000);

  private final List<Double> rates = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {260, 1_999, 2_000, 7_300, 90_000})
  void findsTheCapacityToATenthInFewSteps(int capacity) {
    RateSearch.Result found = search((rate, _) -> rate <= capacity ? fast(rate) : overloaded(rate));

    assertThat(found.rate()).isBetween(capacity / 1.1, (double) capacity);
    assertThat(found.isLimitedByGenerator()).isFalse();
    assertThat(rates).hasSizeLessThanOrEqualTo(11);
  }

  @Test
  void aRateCountsOnlyIfALongStepConfirmsIt() {
    RateSearch.Result found =
        search((rate, isLong) -> rate <= (isLong ? 3_000 : 4_000) ? fast(rate) : overloaded(rate));

    assertThat(found.rate()).isBetween(2_400.0, 3_000.0);
  }

  @Test
  void onePauseInAShortStepDoesNotEndTheRise() {
    RateSearch.Result found =
        search((rate, _) ->
            rate > 8_000
                ? overloaded(rate)
                : rates.size() == 1 ? step(rate, 1, 80, 0) : fast(rate));

    assertThat(found.rate()).isEqualTo(8_000);
  }

  @Test
  void reportsNoRateIfTheLowestMissesTheTarget() {
    RateSearch.Result found = search((rate, _) -> overloaded(rate));

    assertThat(rates).containsExactly(2_000.0, 1_000.0, 500.0, 250.0);
    assertThat(found.description()).isEqualTo("no rate has a p99 below 10 ms");
  }

  @Test
  void neverExceedsTheHighestAllowedRate() {
    RateSearch.Result found = search((rate, _) -> fast(rate));

    assertThat(rates).allMatch(rate -> rate <= 100_000);
    assertThat(found.description()).contains("100,000 records/s, which is the highest");
  }

  @Test
  void saysWhenTheGeneratorsOwnDelayHasEndedTheRise() {
    RateSearch.Result found =
        search((rate, _) -> rate <= 4_000 ? fast(rate) : step(rate, 20, 40, 35));

    assertThat(found.description()).endsWith("4,000 records/s; the generator was the bottleneck");
  }

  private RateSearch.Result search(RateSearch.Probe cluster) {
    return SEARCH.run(
        2_000,
        (rate, isLong) -> {
          rates.add(rate);
          return cluster.at(rate, isLong);
        });
  }

  private static Step fast(double rate) {
    return step(rate, 1, 5, 0.5);
  }

  private static Step overloaded(double rate) {
    return step(rate, 100, 500, 3);
  }

  private static Step step(double rate, double p50Ms, double p99Ms, double sendDelayMs) {
    return new Step(rate, 1, (long) rate, 0, 0, 0, p50Ms, p99Ms, p99Ms, p99Ms, sendDelayMs, 0.2);
  }
}
