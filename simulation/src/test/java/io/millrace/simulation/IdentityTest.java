package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.identity.CopyScenes;
import io.millrace.simulation.identity.RestoreScenes;
import io.millrace.simulation.scene.MetadataBackupScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class IdentityTest {
  static Stream<Method> scenes() {
    return Stream.of(RestoreScenes.class, CopyScenes.class, MetadataBackupScenes.class)
        .flatMap(scenes -> Stream.of(scenes.getMethods()))
        .filter(method -> Modifier.isStatic(method.getModifiers()))
        .sorted(Comparator.comparing(Method::getName));
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void holds(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }
}
