package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.coordinator.ClockScenes;
import io.millrace.simulation.coordinator.CompletionScenes;
import io.millrace.simulation.coordinator.FullDiskScenes;
import io.millrace.simulation.coordinator.UnreadableScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Directed simulations of coordinators and expiry. `-Dsimulation.scene=REGEX` selects scenes.
class CoordinatorScenesTest {
  static Stream<Method> scenes() {
    Pattern selected = Pattern.compile(System.getProperty("simulation.scene", ""));
    return Stream.of(
            ClockScenes.class, CompletionScenes.class, FullDiskScenes.class, UnreadableScenes.class)
        .flatMap(scenes -> Arrays.stream(scenes.getDeclaredMethods()))
        .filter(method ->
            Modifier.isPublic(method.getModifiers()) && selected.matcher(method.toString()).find())
        .sorted(Comparator.comparing(Method::getName));
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void theChecksOfASceneHold(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }
}
