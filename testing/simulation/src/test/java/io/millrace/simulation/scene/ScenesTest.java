package io.millrace.simulation.scene;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScenesTest {

  static List<Method> scenes() {
    return Stream.of(
            LogScenes.class,
            ReplicaScenes.class,
            FrameScenes.class,
            RackScenes.class,
            NodeScenes.class)
        .flatMap(scenes -> Arrays.stream(scenes.getDeclaredMethods()))
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .sorted(Comparator.comparing(Method::getName))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void goesAsItMust(Method scene) throws ReflectiveOperationException {
    scene.invoke(null);
  }
}
