package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Linked clusters under faults. `-Dsimulation.seeds=1,2,3` selects other seeds.
@Tag("slow")
class LinkRunTest {

  static Stream<Long> seeds() {
    return Arrays.stream(System.getProperty("simulation.seeds", "1,2,3,4").split(","))
        .map(Long::valueOf);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRecordIsAccountedForAfterEachSwitch(long seed) {
    RunResult result =
        RUNS.run(seed, "clusters=" + (seed % 4 == 0 ? 3 : 2) + " nodes=" + (seed % 3 == 0 ? 3 : 1));

    System.out.println(result.summary());
    assertThat(result.failed())
        .as(() -> String.join("\n", result.story()) + "\n" + result.summary())
        .isFalse();
  }

  @Test
  void aRunIsReproducible() {
    String scenario = "clusters=3 nodes=1 seconds=15";

    assertThat(RUNS.run(5, scenario).trace()).isEqualTo(RUNS.run(5, scenario).trace());
  }
}
