package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.scene.TrashLimitScenes;
import io.millrace.simulation.scene.TrashScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TrashTest {
  static Stream<Named<Method>> scenes() {
    return Stream.of(TrashScenes.class, TrashLimitScenes.class)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(it -> Modifier.isPublic(it.getModifiers()))
        .sorted(Comparator.comparing(Method::getName))
        .map(it -> Named.of(it.getName(), it));
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void passes(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }
}
