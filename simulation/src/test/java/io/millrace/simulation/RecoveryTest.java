package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.identity.QuorumRecoveryScenes;
import io.millrace.simulation.scene.BackupScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class RecoveryTest {
  static Stream<Method> quorumScenes() {
    return scenes(QuorumRecoveryScenes.class);
  }

  static Stream<Method> backupScenes() {
    return scenes(BackupScenes.class);
  }

  private static Stream<Method> scenes(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(method -> Modifier.isStatic(method.getModifiers()))
        .sorted(Comparator.comparing(Method::getName));
  }

  @ParameterizedTest
  @MethodSource("backupScenes")
  void backupIsRestored(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }

  @ParameterizedTest
  @MethodSource("quorumScenes")
  void quorumIsRecovered(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }
}
