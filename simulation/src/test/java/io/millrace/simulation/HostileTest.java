package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What comes in from a client of ill will costs the others nothing, in virtual time.
class HostileTest {

  /// A producer writes every ten milliseconds.
  private static final long MOST_MS = 60;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void producersDoNotWaitForIt(long seed) {
    assertThat(RUNS.hostile(seed) / 1_000).as("the longest gap in ms").isBetween(10L, MOST_MS);
  }

  /// Sessions, transactions and answers are judged by the run's own invariants.
  @Test
  void groupsAndReadersDoNotNotice() {
    RunResult result =
        RUNS.run(
            1,
            "nodes=3 seconds=10 faults=none"
                + " workloads=idempotent,reader,classic-group,consumer-group,hostile");
    assertThat(result.failed()).as(() -> String.join("\n", result.story())).isFalse();
  }
}
