package io.millrace.network.request.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class TimeCountsTest {

  private final TimeCounts counts = new TimeCounts();

  @Test
  void quantilesAreRightWithinAnEighth() {
    for (int i = 1; i <= 100_000; i++) {
      counts.add(i, 1);
    }

    for (double share : new double[] {0.5, 0.75, 0.95, 0.99, 0.999}) {
      assertThat(counts.quantile(share)).isCloseTo(share * 100_000, within(share * 100_000 / 8));
    }
  }

  @Test
  void doublingsHoldWhatIsLessThanTheirBoundAndTheLastTheRest() {
    counts.add(0, 1);
    counts.add(1, 1);
    counts.add(1_023, 1);
    counts.add(1_024, 1);
    counts.add(Long.MAX_VALUE, 1);

    assertThat(counts.of(0)).isEqualTo(1);
    assertThat(counts.of(1)).isEqualTo(1);
    assertThat(counts.of(10)).isEqualTo(1);
    assertThat(counts.of(11)).isEqualTo(1);
    assertThat(counts.of(TimeCounts.DOUBLINGS - 1)).isEqualTo(1);
    assertThat(counts.count()).isEqualTo(5);
  }

  @Test
  void whatCameBeforeCanBeTakenAway() {
    counts.add(1_000_000, 1);
    TimeCounts before = counts.withZeros(0);
    counts.add(7, 1);

    assertThat(counts.since(before).count()).isEqualTo(1);
    assertThat(counts.since(before).quantile(0.99)).isCloseTo(7, within(1.0));
  }

  @Test
  void nothingHasNoQuantiles() {
    assertThat(counts.quantile(0.99)).isZero();
  }
}
