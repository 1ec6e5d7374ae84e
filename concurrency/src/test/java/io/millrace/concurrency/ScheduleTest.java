package io.millrace.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.directory.FlushScenarios;
import io.millrace.replication.partition.PartitionScenarios;
import io.millrace.runtime.real.stall.StallScenarios;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Fray's reports, with the schedules that failed, are kept in `target/schedules`.
class ScheduleTest {
  /// All, or those whose names contain `concurrency.scenario`.
  static Stream<Method> scenarios() {
    return Stream.of(
            RuntimeScenarios.class,
            RequestScenarios.class,
            FlushScenarios.class,
            PartitionScenarios.class,
            StallScenarios.class)
        .flatMap(type -> Stream.of(type.getMethods()))
        .filter(method -> method.isAnnotationPresent(Explores.class))
        .filter(
            method -> method.getName().contains(System.getProperty("concurrency.scenario", "")));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void everySchedulePasses(Method scenario) throws Exception {
    assertThat(firstFailure(scenario, false)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void aPlantedRaceIsFound(Method scenario) throws Exception {
    assertThat(firstFailure(scenario, true))
        .isNotEmpty()
        .doesNotContain("VerifyError", "NoClassDefFoundError", "IllegalMonitorStateException");
  }

  private static String firstFailure(Method scenario, boolean planted) throws Exception {
    Path outcome =
        Path.of(
            "target", "schedules", scenario.getName() + (planted ? "-planted" : ""), "outcome.txt");
    String targets =
        Stream.of(scenario.getAnnotation(Explores.class).value())
            .map(Class::getName)
            .collect(Collectors.joining(","));
    FrayRuntime.run(
        ScheduleExplorer.class,
        scenario.getDeclaringClass().getName(),
        scenario.getName(),
        Boolean.toString(planted),
        outcome.toString(),
        targets);
    return Files.readString(outcome);
  }
}
