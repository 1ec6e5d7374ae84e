package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.scene.DiskScenes;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Failed and missing directories, cleanups, corrupt journals and silent clients.
class DiskFaultsTest {

  @TestFactory
  Stream<DynamicTest> scenes() {
    return SharedLoader.scenes(DiskScenes.class);
  }

  @ParameterizedTest
  @CsvSource({"1, cleanup", "5, corrupt-journal", "1, absent-directory", "5, silent-clients"})
  void aClusterSurvives(long seed, String fault) {
    RunResult result =
        passed(
            seed,
            "nodes=3 durability=fsync seconds=16 workloads=idempotent,reader faults=reset,"
                + fault);

    assertThat(result.faults()).hasSize(2);
  }
}
