package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.MutationTest.GARDEN;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.program.Program;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs each [RandomSearch]. `-Dsimulation.mutant=REGEX` selects bugs by name.
class RandomSearchTest {
  private static final int MAX_PROGRAMS = Integer.getInteger("simulation.programs", 40);

  static Stream<RandomSearch> searches() {
    return RandomSearch.ALL.stream().filter(it -> MutationTest.chosen().contains(it.mutant()));
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("searches")
  void aRandomProgramFinds(RandomSearch search) {
    int runs = 0;
    for (var programs = search.programs().limit(MAX_PROGRAMS).iterator(); programs.hasNext(); ) {
      Program program = programs.next();
      runs++;
      RunResult result = GARDEN.run(search.mutant(), program.seed(), program.toString());
      if (result.failed()) {
        MutationTest.assertPassesWithoutBug(program.seed(), program.toString());
        System.out.printf(
            "%s | %s | run %d | seed %d%n",
            search.bug(), result.failureKind(), runs, program.seed());
        return;
      }
    }
    throw new AssertionError(runs + " random programs did not find " + search);
  }
}
