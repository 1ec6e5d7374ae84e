package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.storm.Storms;
import io.millrace.simulation.explore.ScenarioMatrix;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Misbehaving applications beside ordinary clients.
class StormTest {
  @Test
  void othersContinueBesideFloodsAndAFullBudget() {
    RunResult result =
        SharedLoader.passed(1, "seconds=12 faults=none workloads=storms,idempotent,classic-group");
    assertThat(result.figures().get("requests beside floods")).isGreaterThan(20);
    assertThat(result.figures().get("bytes of made-up ids")).isGreaterThan(Storms.BUDGET_BYTES / 3);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void invariantsHoldUnderFaults(long seed) {
    var matrix = new ScenarioMatrix("clusters=1 workloads=storms,mixed,operator");
    SharedLoader.passed(seed, matrix.of(seed).toString());
  }
}
