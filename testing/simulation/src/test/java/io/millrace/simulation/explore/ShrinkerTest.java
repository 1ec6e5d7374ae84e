package io.millrace.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.SeedRunner;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShrinkerTest {

  private static final int FAULTS = 12;

  private final List<String> tried = new ArrayList<>();

  /// Fails with the reader, and with the faults 3 and 7, of three nodes or more, in the 25th
  /// second.
  private RunResult run(long seed, String text) {
    tried.add(text);
    Program program = Programs.of(seed, text);
    Scenario scenario = program.scenario();
    boolean fails =
        scenario.workloads().contains(Workload.READER)
            && program.steps().stream().map(Step::id).toList().containsAll(List.of(3, 7))
            && scenario.seconds() >= 25
            && scenario.nodes() >= 3;
    return result(
        seed, text, fails ? "Lost: a record" : scenario.nodes() < 3 ? "Other: thing" : "");
  }

  private static RunResult result(long seed, String scenario, String failure) {
    return new RunResult(
        seed, scenario, failure, "", 0, 0, 0, 0, Map.of(), FAULTS, Map.of(), List.of(), List.of(),
        List.of(), Map.of());
  }

  @Test
  void leavesWhatTheFailureNeeds() {
    RunResult found = run(9, Scenario.DEFAULT.toString());
    RunResult small = Shrinker.shrink(found, 60, this::run);
    Scenario scenario = small.program().scenario();
    assertThat(small.failure()).isEqualTo("Lost: a record");
    assertThat(scenario.workloads()).containsExactly(Workload.READER);
    assertThat(small.program().steps()).extracting(Step::id).containsExactly(3, 7);
    assertThat(scenario.seconds()).isEqualTo(25);
    assertThat(scenario.nodes()).as("with one node it fails otherwise").isEqualTo(3);
  }

  @Test
  void removesClustersClientsAndSettingsDespiteUnluckySchedules() {
    SeedRunner runner =
        (seed, text) -> {
          Program program = Programs.of(seed, text);
          boolean fails =
              program.has("links/failover")
                  && program.topics().getFirst().isCompacted()
                  && (seed + program.steps().size()) % 2 == 0;
          return result(seed, text, fails ? "Lost: a record" : "");
        };
    String large =
        """
        scenario nodes=3 topology=chain
        topic events partitions=4 cleanup.policy=compact segment.ms=5
        client copier events
        step 0 at 1 west links/failover link=east-west
        step 1 at 2 north links/pause link=west-north
        """;

    Program small = Shrinker.shrink(runner.run(2, large), 100, runner).program();

    assertThat(small.toString().lines().skip(1))
        .containsExactly(
            "scenario nodes=1 durability=fsync seconds=2 faults=none workloads=none clusters=2",
            "topic events partitions=4 cleanup.policy=compact",
            "step 0 at 1 west links/failover link=east-west");
  }

  @Test
  void runsNoMoreThanItMay() {
    RunResult found = run(9, Scenario.DEFAULT.toString());
    tried.clear();
    Shrinker.shrink(found, 5, this::run);
    assertThat(tried).hasSize(5);
  }

  @Test
  void aBrokenSimulatorIsNotShrunk() {
    RunResult broken = RunResult.broken(9, "nodes=3", new IllegalStateException("x"));
    assertThat(Shrinker.shrink(broken, 60, this::run)).isSameAs(broken);
    assertThat(tried).isEmpty();
  }
}
