package io.millrace.simulation.mutant;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.program.Program;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The simulator bites: every planted bug is caught, by an invariant that is meant for it, within
/// [Mutant#MOST_SEEDS] seeds; and the seed that catches it passes where no bug is awake.
///
/// CI tries a few. The profile `mutants` tries all, or with `-Dsimulation.mutant=PATTERN` those
/// whose name has a match of the regular expression. The profile also runs each [RandomSearch].
@Tag("slow")
class MutationTest {

  private static final List<Mutant> ALL = Mutants.all();

  /// Not a bug that must be caught: earlier releases behave like this.
  private static final Mutant RELEASED_FOLLOWER =
      Mutant.of(
          "a follower that is loading sends an empty response",
          Garden.SCENE + "RestoreScenes.",
          Edit.in("replication.partition.Reads", "refuseEmptyRepair").isEmpty());

  private static final Garden GARDEN =
      new Garden(Stream.concat(ALL.stream(), Stream.of(RELEASED_FOLLOWER)).toList());

  private static final int MAX_PROGRAMS = Integer.getInteger("simulation.programs", 40);

  static List<Mutant> chosen() {
    String pattern = System.getProperty("simulation.mutant");
    if (pattern != null) {
      Predicate<String> isMeant = Pattern.compile(pattern).asPredicate();
      return ALL.stream().filter(mutant -> isMeant.test(mutant.name())).toList();
    }
    return Boolean.getBoolean("simulation.mutants") ? ALL : Mutants.few();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("chosen")
  void isCaught(Mutant mutant) {
    StringBuilder tried = new StringBuilder();
    for (long seed : mutant.seeds()) {
      RunResult result = GARDEN.run(mutant, seed);
      tried.append(result.summary()).append('\n');
      if (result.failed()) {
        // In CI, the tests of the scenes run them without a bug.
        if (!mutant.isScene() || isExhaustive()) {
          assertPassesWithoutBug(seed, mutant.scenario());
        }
        // In another schedule, another invariant may be the first to fail.
        if (mutant.explains(result.failure())) {
          System.out.printf("%s | %s | %d%n", mutant, result.failureKind(), seed);
          return;
        }
      }
    }
    assertThat(tried)
        .as("seeds in which %s did not find '%s'", mutant.caughtBy(), mutant)
        .isEmpty();
  }

  private static boolean isExhaustive() {
    return Boolean.getBoolean("simulation.mutants")
        || System.getProperty("simulation.mutant") != null;
  }

  private static void assertPassesWithoutBug(long seed, String scenario) {
    RunResult sound = GARDEN.sound(seed, scenario);
    assertThat(sound.failed())
        .as(() -> String.join("\n", sound.story()) + "\n" + sound.summary())
        .isFalse();
  }

  static Stream<RandomSearch> searches() {
    return RandomSearch.ALL.stream()
        .filter(it -> chosen().contains(it.mutant()) && Boolean.getBoolean("simulation.mutants"));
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
        assertPassesWithoutBug(program.seed(), program.toString());
        System.out.printf(
            "%s | %s | run %d | seed %d%n",
            search.bug(), result.failureKind(), runs, program.seed());
        return;
      }
    }
    throw new AssertionError(runs + " random programs did not find " + search);
  }

  /// Else a change of the code has taken its place away, and it would sleep for ever.
  @Test
  void everyBugHasItsPlace() throws IOException {
    Planting planting = new Planting(ALL);
    for (String name : planting.classes()) {
      byte[] before = classFile(name);
      assertThat(planting.apply(name, before)).isNotEqualTo(before);
    }
  }

  private static byte[] classFile(String name) throws IOException {
    String path = name.replace('.', '/') + ".class";
    try (InputStream in = Mutant.class.getClassLoader().getResourceAsStream(path)) {
      return Objects.requireNonNull(in, "a bug is planted in a class that is gone: " + name)
          .readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"aRepairWaitsForAColdFollower", "aCopyWaitsForAColdFollower"})
  void aColdFollowerOfAnEarlierReleaseLosesNoRecords(String scene) {
    String scenario = RELEASED_FOLLOWER.scenario() + scene;
    assertThat(GARDEN.run(RELEASED_FOLLOWER, 1, scenario).failure()).isEmpty();
  }

  @Test
  void bugsAsleepChangeNothing() {
    String scenario = "nodes=3 seconds=5";
    long untouched = RUNS.run(3, scenario).trace();
    assertThat(GARDEN.sound(3, scenario).trace()).isEqualTo(untouched);
  }
}
