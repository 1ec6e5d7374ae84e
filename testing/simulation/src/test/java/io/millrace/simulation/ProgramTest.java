package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the stored programs. None depends on one order of events.
class ProgramTest {
  private static final Path PROGRAMS = Path.of("src/test/resources/programs");

  /// Of the records that the regression programs in `account.txt` acknowledge. That list is fixed,
  /// because a new program would move the share. Other schedules move it by about a point; a higher
  /// one means that the model excuses more.
  private static final double MAX_EXCUSED_PERCENT = 23;

  private static final Map<Path, RunResult> RESULTS = new HashMap<>();

  static List<Path> regressions() throws IOException {
    try (Stream<Path> files = Files.list(PROGRAMS.resolve("regression"))) {
      return files.filter(it -> it.toString().endsWith(".program")).sorted().toList();
    }
  }

  /// Runs each program once for all tests.
  private static synchronized RunResult run(Path file) throws IOException {
    Program program = Programs.parse(Files.readString(file));
    return RESULTS.computeIfAbsent(file, _ -> RUNS.run(program.seed(), program.toString()));
  }

  @ParameterizedTest
  @MethodSource("regressions")
  void aRegressionProgramPasses(Path file) throws IOException {
    RunResult result = run(file);

    assertThat(result.failure()).as(() -> String.join("\n", result.story())).isEmpty();
    assertThat(result.effects())
        .containsAll(result.program().clients().stream().map(it -> Words.of(it.kind())).toList());
  }

  @Test
  void theExcusedShareOfTheRegressionProgramsDoesNotRise() throws IOException {
    var account = new Account();
    for (String name : Files.readAllLines(PROGRAMS.resolve("account.txt"))) {
      account.add(run(PROGRAMS.resolve("regression").resolve(name)).account());
    }
    System.out.println(account);

    assertThat(account.checked()).isPositive();
    assertThat(account.excusedPercent()).as("%s", account).isLessThanOrEqualTo(MAX_EXCUSED_PERCENT);
  }

  @Test
  void crashesAndSwitchesExcuseNoRecord() throws IOException {
    RunResult result = run(PROGRAMS.resolve("regression/failover-and-failback.program"));

    assertThat(result.account()).containsKeys("KEPT", "SAVED");
    assertThat(new Account().add(result.account()).excused()).isZero();
  }

  @Test
  void aPrintedProgramRepeatsTheRunOfItsSeed() {
    RunResult generated = RUNS.run(5, "nodes=1 seconds=6 clusters=2 workloads=mixed,operator");

    assertThat(RUNS.run(5, generated.program().toString()).trace()).isEqualTo(generated.trace());
  }

  @ParameterizedTest
  @ValueSource(strings = {"two-way", "mesh"})
  void viewsAndWorkersOfAllRegionsSkipNothing(String topology) {
    RunResult result =
        SharedLoader.passed(
            1, "nodes=1 seconds=12 faults=none workloads=mixed topology=" + topology);
    assertThat(result.effects())
        .contains("regional-consumer")
        .containsAnyOf("links/failover", "links/reverse");
  }

  @Test
  void theVoterFaultChangesTheQuorum() {
    RunResult result =
        RUNS.run(
            1,
            """
            scenario nodes=3 seconds=4 faults=voter
            topic events partitions=4
            step 0 at 1 east voter node=2 other=1 for=2 detail=0
            """);

    assertThat(result.failure()).isEmpty();
    assertThat(result.effects()).contains("remove-raft-voter", "add-raft-voter");
  }
}
