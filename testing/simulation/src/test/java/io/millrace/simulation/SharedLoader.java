package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// The loader that all tests run their clusters in, one after the other. Each further loader would
/// load and compile all classes again, which costs as much as ten runs.
public final class SharedLoader {

  public static final RunLoader RUNS = new RunLoader();

  private SharedLoader() {}

  /// Runs a scenario or a program, which must pass.
  static RunResult passed(long seed, String source) {
    RunResult result = RUNS.run(seed, source);
    assertThat(result.failure())
        .as(() -> String.join("\n", result.story()) + "\n" + result.summary())
        .isEmpty();
    return result;
  }

  /// A test for each public method of these classes. `-Dsimulation.scene=REGEX` selects among them.
  static Stream<DynamicTest> scenes(Class<?>... types) {
    Pattern selected = Pattern.compile(System.getProperty("simulation.scene", ""));
    return Stream.of(types)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(
            it -> Modifier.isPublic(it.getModifiers()) && selected.matcher(it.toString()).find())
        .sorted(Comparator.comparing(Method::getName))
        .map(it ->
            DynamicTest.dynamicTest(
                it.getName(),
                () -> RUNS.call(it.getDeclaringClass(), it.getName(), new Class<?>[0])));
  }
}
