package io.millrace.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AckGapsTest {
  private static final long MS = 1_000_000;

  @Test
  void takesTheLongestGapOfAnyPartitionEvenIfItIsOpen() {
    var gaps = new AckGaps(2, 0);
    gaps.acknowledge(0, 10 * MS);
    gaps.acknowledge(1, 200 * MS);
    gaps.acknowledge(0, 250 * MS);

    assertThat(gaps.take(260 * MS)).isEqualTo(new AckGaps.Gap(240, 10 * MS));
    assertThat(gaps.take(270 * MS)).isEqualTo(new AckGaps.Gap(70, 200 * MS));
  }
}
