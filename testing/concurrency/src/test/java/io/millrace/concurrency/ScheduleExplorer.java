package io.millrace.concurrency;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import java.util.Set;
import kotlin.Unit;
import org.apache.kafka.common.utils.Utils;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.observers.TimelineCoverageType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.RandomnessProvider;
import org.pastalab.fray.core.scheduler.POSScheduler;

/// Explores scenarios with one set of rewritten classes. Each set needs its own JVM, because Fray
/// caches instrumented classes by name.
final class ScheduleExplorer {
  private static final int SCHEDULES = Integer.getInteger("concurrency.schedules", 200);

  /// An exploration ends at its first failure.
  private static final int PLANTED_SCHEDULES = 2_000;

  private ScheduleExplorer() {}

  /// @param arguments whether races are planted, the classes under test, and the scenarios as
  ///   `class#method`
  public static void main(String[] arguments) throws Exception {
    boolean planted = Boolean.parseBoolean(arguments[0]);
    var loader = new RaceLoader(Set.of(arguments[1].split(",")), planted);
    for (String name : arguments[2].split(",")) {
      String[] parts = name.split("#");
      Method scenario = loader.loadClass(parts[0]).getMethod(parts[1]);
      Path outcome = outcome(scenario, planted);
      Throwable failure =
          explore(scenario, planted ? PLANTED_SCHEDULES : SCHEDULES, outcome.getParent());
      Files.writeString(outcome, failure == null ? "" : Utils.stackTrace(failure));
    }
    System.exit(0);
  }

  /// The file with the stack trace of the first failure.
  static Path outcome(Method scenario, boolean planted) {
    return Path.of(
        "target", "schedules", scenario.getName() + (planted ? "-planted" : ""), "outcome.txt");
  }

  private static Throwable explore(Method scenario, int schedules, Path report) {
    var executor =
        new LambdaExecutor(() -> {
          try {
            scenario.invoke(null);
            return Unit.INSTANCE;
          } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
          }
        });
    Random seeds = new Random(1);
    RandomnessProvider random =
        () ->
            new ControlledRandom(
                new ArrayList<>(), new ArrayList<>(), new Random(seeds.nextLong()));
    return new TestRunner(
            new Configuration(
                new ExecutionInfo(executor, false, false, /* maxScheduledStep= */ -1),
                report,
                schedules,
                /* timeout= */ Integer.MAX_VALUE,
                new POSScheduler(random.getRandomness()),
                random,
                /* fullSchedule= */ false,
                /* exploreMode= */ false,
                /* noExitWhenBugFound= */ true,
                /* isReplay= */ false,
                /* noFray= */ false,
                /* dummyRun= */ false,
                NetworkDelegateType.NONE,
                SystemTimeDelegateType.NONE,
                /* virtualTimeDelta= */ 0,
                /* ignoreTimedBlock= */ true,
                /* sleepAsYield= */ true,
                /* resetClassLoader= */ false,
                /* redirectStdout= */ false,
                /* abortThreadExecutionAfterMainExit= */ false,
                /* resolveRacingOperationStackTraceHash= */ false,
                TimelineCoverageType.NONE))
        .run();
  }
}
