package io.millrace.toolkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AckGapsTest {
  private static final long MS = 1_000_000;

  private final AckGaps gaps = new AckGaps(2, 0);

  @Test
  void keepsTheLongestOfEachPartition() {
    gaps.acknowledge(0, 10 * MS);
    gaps.acknowledge(0, 110 * MS);
    gaps.acknowledge(0, 120 * MS);
    gaps.acknowledge(1, 119 * MS);

    assertThat(gaps.millis(120 * MS)).containsExactly(100, 119);
  }

  @Test
  void anOpenGapCountsInFullEvenAfterAReset() {
    gaps.acknowledge(0, 10 * MS);
    gaps.acknowledge(1, 40 * MS);
    gaps.reset(40 * MS);

    assertThat(gaps.millis(50 * MS)).containsExactly(40, 10);
  }

  @Test
  void takesTheLongestGapOfAnyPartitionEvenIfItIsOpen() {
    gaps.acknowledge(0, 10 * MS);
    gaps.acknowledge(1, 200 * MS);
    gaps.acknowledge(0, 250 * MS);

    assertThat(gaps.take(260 * MS)).isEqualTo(new AckGaps.Gap(240, 10 * MS));
    assertThat(gaps.take(270 * MS)).isEqualTo(new AckGaps.Gap(70, 200 * MS));
  }
}
