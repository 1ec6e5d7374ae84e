package io.millrace.simulation.mutant;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.model.Excuse;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The simulator finds every planted bug, by an invariant that is meant for it, within
/// [Mutant#MOST_SEEDS] seeds. `-Dsimulation.mutant=REGEX` selects bugs by name.
class MutationTest {

  private static final List<Mutant> ALL = Mutants.all();

  /// Not a bug that must be caught: earlier releases behave like this.
  private static final Mutant RELEASED_FOLLOWER =
      Mutant.of(
          "a follower that is loading sends an empty response",
          Garden.SCENE + "RestoreScenes.",
          Edit.in("replication.partition.Reads", "refuseEmptyRepair").isEmpty());

  static final Garden GARDEN =
      new Garden(Stream.concat(ALL.stream(), Stream.of(RELEASED_FOLLOWER)).toList());

  /// The failed runs of each bug, of which the last one found it.
  private static final Map<Mutant, List<RunResult>> FAILURES = new HashMap<>();

  static List<Mutant> chosen() {
    Pattern selected = Pattern.compile(System.getProperty("simulation.mutant", ""));
    return ALL.stream().filter(mutant -> selected.matcher(mutant.name()).find()).toList();
  }

  /// The tests of the scenes run the others without a bug.
  static Stream<Mutant> seeded() {
    return chosen().stream().filter(mutant -> !mutant.isScene());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("chosen")
  void isCaught(Mutant mutant) {
    RunResult result = FAILURES.computeIfAbsent(mutant, MutationTest::search).getLast();
    System.out.printf("%s | %s | %d%n", mutant, result.failureKind(), result.seed());
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("seeded")
  void itsFailedSeedsPassWithoutTheBug(Mutant mutant) {
    for (RunResult failed : FAILURES.computeIfAbsent(mutant, MutationTest::search)) {
      assertPassesWithoutBug(failed.seed(), mutant.scenario());
    }
  }

  private static List<RunResult> search(Mutant mutant) {
    List<RunResult> failures = new ArrayList<>();
    StringBuilder tried = new StringBuilder();
    for (long seed : mutant.seeds()) {
      RunResult result = GARDEN.run(mutant, seed);
      tried.append(result.summary()).append('\n');
      if (result.failed()) {
        failures.add(result);
        // In another schedule, another invariant may be the first to fail.
        if (mutant.explains(result.failure())) {
          return failures;
        }
      }
    }
    throw new AssertionError(
        "%s did not find '%s' in these seeds:%n%s".formatted(mutant.caughtBy(), mutant, tried));
  }

  static void assertPassesWithoutBug(long seed, String scenario) {
    RunResult sound = GARDEN.sound(seed, scenario);
    assertThat(sound.failed())
        .as(() -> String.join("\n", sound.story()) + "\n" + sound.summary())
        .isFalse();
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

  @ParameterizedTest
  @EnumSource
  void everyExcuseHasABugBesideIt(Excuse excuse) {
    assertThat(ALL).anyMatch(it -> it.name().endsWith(ExcuseMutants.beside(excuse)));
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
