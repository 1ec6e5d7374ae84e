package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.model.KnownFailure;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the stored programs. None depends on one order of events.
@Tag("slow")
class ProgramTest {
  private static final Path PROGRAMS = Path.of("src/test/resources/programs");
  private static final int MAX_SCHEDULES = 8;

  static List<Path> regressions() throws IOException {
    try (Stream<Path> files = Files.list(PROGRAMS.resolve("regression"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("regressions")
  void aRegressionProgramPasses(Path file) throws IOException {
    Program program = Programs.parse(Files.readString(file));

    RunResult result = RUNS.run(program.seed(), program.toString());

    assertThat(result.failure()).as(() -> String.join("\n", result.story())).isEmpty();
    assertThat(result.effects())
        .containsAll(program.clients().stream().map(it -> Words.of(it.kind())).toList());
  }

  /// Once it is fixed, remove the constant, and move its program to `regression`.
  @ParameterizedTest(allowZeroInvocations = true)
  @EnumSource
  void aKnownFailureIsStillFound(KnownFailure failure) throws IOException {
    String name = Words.of(failure);
    String program = Files.readString(PROGRAMS.resolve("known").resolve(name + ".program"));
    List<String> summaries = new ArrayList<>();

    boolean found =
        LongStream.rangeClosed(1, MAX_SCHEDULES)
            .anyMatch(seed -> {
              RunResult result = RUNS.run(seed, program).failingOn(name);
              summaries.add(result.summary());
              return result.failureKind().equals(name);
            });

    assertThat(found).as("%s in %s", name, summaries).isTrue();
  }

  @Test
  void aPrintedProgramRepeatsTheRunOfItsSeed() {
    RunResult generated = RUNS.run(5, "nodes=1 seconds=6 clusters=2 workloads=mixed,operator");

    assertThat(RUNS.run(5, generated.program().toString()).trace()).isEqualTo(generated.trace());
  }
}
