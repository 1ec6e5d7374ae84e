package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The seed selects the node that fails first.
class ManagementTest {

  @Test
  void everyOperationRespondsWhenTheCoordinatorOfChangesFails() {
    assertThat(RUNS.management(3))
        .anyMatch(line -> line.contains("\"unavailable\":{\"1\":\"the broker is fenced\"}"));
  }

  @Test
  void responsesAreReproducible() {
    assertThat(RUNS.management(1)).isNotEmpty().isEqualTo(RUNS.management(1));
  }
}
