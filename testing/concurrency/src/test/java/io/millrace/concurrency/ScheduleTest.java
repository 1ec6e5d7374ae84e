package io.millrace.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.execution.ShardScenarios;
import io.millrace.coordination.log.WatermarkScenarios;
import io.millrace.directories.DirectoryScenarios;
import io.millrace.directories.FlushScenarios;
import io.millrace.log.compact.CompactionScenarios;
import io.millrace.log.writeback.WriteBackScenarios;
import io.millrace.replication.frame.FrameScenarios;
import io.millrace.replication.limits.AccountingScenarios;
import io.millrace.replication.partition.PartitionScenarios;
import io.millrace.runtime.cache.CacheScenarios;
import io.millrace.runtime.real.stall.DiskCallScenarios;
import io.millrace.runtime.real.stall.StallScenarios;
import io.millrace.server.api.data.ProduceScenarios;
import io.millrace.trash.TrashScenarios;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Fray's reports, with the schedules that failed, are kept in `target/schedules`.
class ScheduleTest {
  /// None of these uses a class that another one explores, so they share a JVM.
  private static final List<Method> INDEPENDENT =
      scenariosOf(
              AccountingScenarios.class,
              CacheScenarios.class,
              CompactionScenarios.class,
              DirectoryScenarios.class,
              DiskCallScenarios.class,
              FlushScenarios.class,
              FrameScenarios.class,
              ShardScenarios.class,
              TrashScenarios.class,
              WatermarkScenarios.class,
              WriteBackScenarios.class)
          .toList();

  private static final Set<Path> EXPLORED = new HashSet<>();

  static Stream<Method> scenarios() {
    return Stream.concat(
        INDEPENDENT.stream(),
        scenariosOf(
            RuntimeScenarios.class,
            RequestScenarios.class,
            PartitionScenarios.class,
            ProduceScenarios.class,
            StallScenarios.class));
  }

  /// All, or those in whose `class#method` the pattern `concurrency.scenario` occurs.
  private static Stream<Method> scenariosOf(Class<?>... types) {
    Pattern wanted = Pattern.compile(System.getProperty("concurrency.scenario", ""));
    return Stream.of(types)
        .flatMap(type -> Stream.of(type.getMethods()))
        .filter(method -> method.isAnnotationPresent(Explores.class))
        .filter(method -> wanted.matcher(name(method)).find())
        .sorted(Comparator.comparing(ScheduleTest::name));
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
    Path outcome = ScheduleExplorer.outcome(scenario, planted);
    if (!EXPLORED.contains(outcome)) {
      List<Method> batch = INDEPENDENT.contains(scenario) ? INDEPENDENT : List.of(scenario);
      FrayRuntime.run(
          ScheduleExplorer.class,
          Boolean.toString(planted),
          batch.stream()
              .flatMap(it -> Stream.of(it.getAnnotation(Explores.class).value()))
              .map(Class::getName)
              .distinct()
              .collect(Collectors.joining(",")),
          batch.stream().map(ScheduleTest::name).collect(Collectors.joining(",")));
      batch.forEach(it -> EXPLORED.add(ScheduleExplorer.outcome(it, planted)));
    }
    return Files.readString(outcome);
  }

  private static String name(Method scenario) {
    return scenario.getDeclaringClass().getName() + "#" + scenario.getName();
  }
}
