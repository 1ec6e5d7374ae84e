package io.millrace.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.Main;
import io.millrace.simulation.RunResult;
import io.millrace.simulation.command.SimCommand;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimMainTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Console console = Console.to(InputStream.nullInputStream(), out, err);

  private int run(String... args) {
    int status = SimMain.run(console, new SimCommand(console), args);
    console.flush();
    return status;
  }

  @Test
  void aSeedTellsItsStoryAndEndsWithItsTrace() {
    int status = run("--seed", "1", "--nodes", "1", "--seconds", "5", "--workloads", "idempotent");
    assertThat(status).as(err::toString).isEqualTo(ExitCode.OK);
    String text = out.toString(StandardCharsets.UTF_8);
    assertThat(text).contains("n1        serves").contains("seed 1: passed");
    assertThat(text.lines().toList().getLast()).matches("trace [0-9a-f]{16}");
  }

  @Test
  void anExplorationEndsWithOneLineOfTotals() {
    int status = run("--seeds", "2", "--first", "5", "--nodes", "1", "--seconds", "3");
    assertThat(status).as(err::toString).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8).lines().toList().getLast())
        .startsWith("seeds from 5: 2 seeds, 0 failed");
  }

  private SimCommand failingCommand() {
    return new SimCommand(console, () -> SimMainTest::failing);
  }

  /// Seed 6 fails, whatever is left out.
  private static RunResult failing(long seed, String scenario) {
    return new RunResult(
        seed,
        scenario,
        seed == 6 ? "Lost: a record" : "",
        "seed " + seed + ": the summary",
        0xabcL,
        1,
        1_000_000_000L,
        1,
        Map.of("KILL", 1),
        2,
        Map.of(),
        List.of(),
        List.of("the story"),
        List.of(),
        Map.of("KEPT", 9L, "EXPIRED", 1L));
  }

  @Test
  void aFailingSeedIsSavedAsItCanBeReplayed(@TempDir Path folder) throws IOException {
    int status =
        SimMain.run(
            console,
            failingCommand(),
            "--seeds",
            "3",
            "--first",
            "5",
            "--nodes",
            "3",
            "--save",
            folder.toString());
    console.flush();
    assertThat(status).isEqualTo(ExitCode.FAILED);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("seeds from 5: 3 seeds")
        .contains("1 failed");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("seed 6 FAILED: Lost: a record")
        .contains("repeat: millrace sim --first 6 --seeds 1 --nodes 3");
    List<String> saved = Files.readAllLines(folder.resolve("seed-6.txt"));
    Path program = folder.resolve("seed-6.program");
    assertThat(saved.getFirst()).isEqualTo("replay: millrace sim --program " + program);
    assertThat(program).content().contains("nodes=1", "workloads=none").doesNotContain("step");
    assertThat(SimMain.run(console, failingCommand(), "--program", program.toString()))
        .isEqualTo(ExitCode.FAILED);
    assertThat(saved).contains("the story", "trace 0000000000000abc");
    assertThat(folder).isDirectoryNotContaining("glob:**seed-5*");
  }

  @Test
  void aReplayThatFailsSaysSoByItsStatus() {
    assertThat(SimMain.run(console, failingCommand(), "--seed", "6")).isEqualTo(ExitCode.FAILED);
    assertThat(SimMain.run(console, failingCommand(), "--seed", "5")).isEqualTo(ExitCode.OK);
  }

  @ParameterizedTest
  @CsvSource({
    "--seed 1 --nodes 1 --faults clone, clone has no effect here; use --nodes 3",
    "--seed 1 --faults restore-cluster, use --workloads mixed",
    "--seeds 2 --first 1 --nodes 9 --faults voter, voter has no effect",
    "--seed 1 --nodes 1 --regions 3, --regions has no effect",
    "--seed 1 --without 999, no such step",
    "'--seed 1 --clusters 2 --seconds 1 --faults kill,pause,restart,power', no step for the faults",
    "--seed 1 --clusters 2 --workloads none, no client writes",
    "--seeds 1 --first 1 --save pom.xml/failures, cannot be saved",
    "--seed 1 --no-shrink, only to explorations"
  })
  void anOptionWithoutEffectGetsAWarning(String options, String warning) {
    assertThat(SimMain.run(console, failingCommand(), options.split(" "))).isEqualTo(ExitCode.OK);
    console.flush();
    assertThat(err.toString(StandardCharsets.UTF_8)).contains(warning);
  }

  @Test
  void wrongOptionsAreSaid() {
    assertThat(run("--seed", "1", "--faults", "quake")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("quake");
    assertThat(run()).isEqualTo(ExitCode.USAGE);
    assertThat(run("--program", "missing.program")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--seed", "1", "--clusters", "2", "--topology", "chain"))
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void whatWouldRunNothingIsWrongUsage() {
    assertThat(run("--seeds", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--minutes", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--seeds", "1", "--jobs", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--seeds", "1", "--jobs", "1000000")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--seeds", "1", "--seconds", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--seeds", "1", "--seed", "1")).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void clustersHaveOneThreeOrFiveToTwoHundredNodes() {
    for (String nodes : List.of("0", "2", "201")) {
      assertThat(run("--seed", "1", "--nodes", nodes)).isEqualTo(ExitCode.USAGE);
    }
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("1 or 3", "from 5 to 200");
  }

  @Test
  void helpNamesEveryFaultAndWorkload() {
    assertThat(run("--help")).isEqualTo(ExitCode.OK);
    String help = out.toString(StandardCharsets.UTF_8);
    assertThat(help).contains(Words.all(FaultKind.class)).contains(Words.all(Workload.class));
  }

  @Test
  void theSimulatorEndsWithTheCommandThatStartedIt() throws Exception {
    Process command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "sim",
                "--minutes",
                "5",
                "--jobs",
                "1")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      List<ProcessHandle> simulators = List.of();
      while (simulators.isEmpty() && command.isAlive()) {
        simulators = command.descendants().toList();
        Thread.onSpinWait();
      }
      assertThat(simulators).hasSize(1);
      command.destroy();
      command.waitFor();
      simulators.getFirst().onExit().get(30, TimeUnit.SECONDS);
    } finally {
      command.descendants().forEach(ProcessHandle::destroyForcibly);
      command.destroyForcibly();
    }
  }
}
