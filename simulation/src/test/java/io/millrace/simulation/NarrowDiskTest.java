package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A producer outruns a disk, in virtual time.
@Tag("slow")
class NarrowDiskTest {

  @ParameterizedTest
  @CsvSource({"1, LEADER, true", "2, FOLLOWER, false", "3, LATECOMER, false"})
  void aReplicaKeepsBelowTheDirtyLimitAndOtherPartitionsNoticeNothing(
      long seed, String replica, boolean told) {
    double[] figures = RUNS.narrowDisk(seed, replica);

    assertThat(figures[0]).as("the others' longest gap in ms").isBetween(10.0, 60.0);
    assertThat(figures[1]).as("of the dirty limit").isBetween(0.7, 1.1);
    assertThat(figures[2] > 0).as("the producer is told to wait").isEqualTo(told);
  }
}
