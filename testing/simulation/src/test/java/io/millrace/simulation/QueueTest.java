package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.explore.ScenarioMatrix;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Share groups under random faults.
class QueueTest {
  private static final String SCENARIO = "workloads=queue seconds=20";

  @Test
  void aRunFinishesJobsAndIsReproducible() {
    RunResult result = passed(1, SCENARIO);
    assertThat(result.figures().get("jobs")).isGreaterThan(50);
    assertThat(result.figures().get("dead letters")).isPositive();
    assertThat(passed(1, SCENARIO).trace()).isEqualTo(result.trace());
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(2, 7);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void invariantsHold(long seed) {
    passed(seed, new ScenarioMatrix(SCENARIO).of(seed).toString());
  }
}
