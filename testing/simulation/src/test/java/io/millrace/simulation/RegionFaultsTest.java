package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.passed;

import io.millrace.simulation.scene.IsolationScenes;
import io.millrace.simulation.scene.RegionScenes;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clusters that span three regions.
class RegionFaultsTest {

  @TestFactory
  Stream<DynamicTest> scenes() {
    return SharedLoader.scenes(RegionScenes.class, IsolationScenes.class);
  }

  @ParameterizedTest
  @CsvSource({"1, 3, fsync", "2, 5, page-cache"})
  void aClusterSurvivesFaultsWithResponsesInFlight(long seed, int nodes, String durability) {
    passed(
        seed,
        "regions=3 seconds=20 workloads=idempotent,unsafe,reader faults=kill,power,cut,cut-pair"
            + " nodes="
            + nodes
            + " durability="
            + durability);
  }
}
