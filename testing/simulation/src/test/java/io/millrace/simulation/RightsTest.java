package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rights hold while nodes die and leaders change. The run's own invariant judges every answer.
class RightsTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void clientsGetWhatTheyMayAndNothingElse(long seed) {
    RunResult run = RUNS.run(seed, "nodes=3 workloads=idempotent,reader,stranger");
    assertThat(run.failed()).as(() -> String.join("\n", run.story())).isFalse();
    assertThat(run.figures().get("rights changed")).isGreaterThan(2);
    assertThat(run.figures().get("read with rights")).isGreaterThan(10);
    assertThat(run.figures().get("refused")).isGreaterThan(100);
  }
}
