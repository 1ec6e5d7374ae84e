package io.millrace.simulation.explore;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.SeedRunner;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Makes a failing program short. It removes steps, clients, topics, settings, clusters, nodes and
/// time, for as long as the same rule fails.
///
/// Any removal changes the order of events. So when nothing more can be removed, each candidate
/// also gets other seeds.
public final class Shrinker {
  private static final int MAX_SCHEDULES = 3;

  private final SeedRunner runner;
  private final Set<Program> tried = new HashSet<>();
  private RunResult result;
  private Program program;
  private int schedules = 1;
  private int runsLeft;

  private Shrinker(RunResult failed, int maxRuns, SeedRunner runner) {
    this.runner = runner;
    this.result = failed;
    this.program = failed.program();
    this.runsLeft = maxRuns;
  }

  /// The smallest failing run found within that many runs. A failure of the simulator itself is
  /// returned unchanged.
  public static RunResult shrink(RunResult failed, int maxRuns, SeedRunner runner) {
    return failed.failureKind().equals(RunResult.BROKEN)
        ? failed
        : new Shrinker(failed, maxRuns, runner).shrink();
  }

  private RunResult shrink() {
    while (schedules <= MAX_SCHEDULES && runsLeft > 0) {
      Program before = program;
      remove(program.steps(), Program::withSteps);
      remove(
          List.copyOf(scenario().workloads()),
          (it, kinds) -> it.withScenario(it.scenario().withWorkloads(Set.copyOf(kinds))));
      shorten();
      simplifyClusters();
      remove(program.topics(), Program::withTopics);
      remove(program.clients(), Program::withClients);
      program.topics().forEach(this::removeSettings);
      schedules += program.equals(before) ? 1 : 0;
    }
    return result;
  }

  private Scenario scenario() {
    return program.scenario();
  }

  private boolean stillFails(Program candidate) {
    if (candidate.equals(program) || !isValid(candidate)) {
      return false;
    }
    for (int i = 0; i < schedules && runsLeft > 0; i++) {
      Program scheduled = candidate.withSeed(candidate.seed() + i);
      if (tried.add(scheduled)) {
        runsLeft--;
        RunResult next = runner.run(scheduled.seed(), scheduled.toString());
        if (next.failureKind().equals(result.failureKind())) {
          result = next;
          program = scheduled;
          return true;
        }
      }
    }
    return false;
  }

  /// A step may need the cluster or the node that was removed.
  private static boolean isValid(Program candidate) {
    try {
      return Programs.parse(candidate.toString()).equals(candidate);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Removes halves, then quarters, and so on, down to single items.
  private <T> void remove(List<T> items, BiFunction<Program, List<T>, Program> with) {
    List<T> kept = items;
    for (int size = Math.max(1, kept.size() / 2); size >= 1; size /= 2) {
      for (int to = kept.size(); to > 0; to -= size) {
        List<T> fewer = new ArrayList<>(kept);
        fewer.subList(Math.max(0, to - size), to).clear();
        if (stillFails(with.apply(program, fewer))) {
          kept = fewer;
        }
      }
    }
  }

  private void removeSettings(Program.SharedTopic topic) {
    remove(
        List.copyOf(topic.settings().values().keySet()),
        (it, keys) ->
            it.withTopics(
                it.topics().stream()
                    .map(each ->
                        each.name().equals(topic.name())
                            ? new Program.SharedTopic(
                                topic.name(), topic.partitions(), topic.settings().only(keys))
                            : each)
                    .toList()));
  }

  private void shorten() {
    for (int less = scenario().seconds() / 2; less >= 1; less /= 2) {
      stillFails(program.withScenario(scenario().withSeconds(scenario().seconds() - less)));
    }
  }

  private void simplifyClusters() {
    for (Topology topology : List.of(Topology.SINGLE, Topology.PAIR)) {
      if (topology.clusters().size() < scenario().clusters()) {
        stillFails(program.withScenario(scenario().withTopology(topology)));
      }
    }
    for (int nodes : List.of(1, 3)) {
      if (nodes < scenario().nodes()) {
        stillFails(program.withScenario(scenario().withNodes(nodes)));
      }
    }
    stillFails(program.withScenario(scenario().withRegions(1)));
    stillFails(program.withScenario(scenario().withDurability(Durability.FSYNC)));
    Set<FaultKind> used =
        program.steps().stream()
            .filter(Step::isFault)
            .map(step -> step.toFault(0).kind())
            .collect(Collectors.toSet());
    stillFails(program.withScenario(scenario().withFaults(used)));
  }
}
