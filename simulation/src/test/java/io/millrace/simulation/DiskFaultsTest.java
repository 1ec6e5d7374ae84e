package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.scene.DiskScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Failed and missing directories, cleanups, corrupt journals and silent clients.
class DiskFaultsTest {

  static List<String> scenes() {
    return Arrays.stream(DiskScenes.class.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void theChecksOfASceneHold(String scene) {
    RUNS.call(DiskScenes.class, scene, new Class<?>[0]);
  }

  @ParameterizedTest
  @CsvSource({"1, cleanup", "5, corrupt-journal", "1, absent-directory", "5, silent-clients"})
  void aClusterSurvives(long seed, String fault) {
    RunResult result =
        RUNS.run(
            seed,
            "nodes=3 durability=fsync seconds=16 workloads=idempotent,reader faults=reset,"
                + fault);

    assertThat(result.failed()).as(() -> String.join("\n", result.story())).isFalse();
    assertThat(result.faults()).hasSize(2);
  }
}
