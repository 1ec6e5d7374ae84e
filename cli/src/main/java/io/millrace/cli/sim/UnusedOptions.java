package io.millrace.cli.sim;

import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Words;
import java.util.ArrayList;
import java.util.List;

/// Warnings for options that are valid, but have no effect in their combination. Without them, a
/// run would seem to have tested more than it did.
final class UnusedOptions {
  private UnusedOptions() {}

  /// @param runs the scenario of one run, or a sample of an exploration's
  static List<String> of(Scenario requested, List<Scenario> runs) {
    List<String> warnings = new ArrayList<>();
    boolean named =
        !requested.faults().equals(FaultKind.usual())
            && !requested.faults().equals(FaultKind.general());
    for (FaultKind kind : requested.faults()) {
      if (named && runs.stream().noneMatch(it -> it.possibleFaults().contains(kind))) {
        boolean needsNodes = requested.withNodes(3).possibleFaults().contains(kind);
        warnings.add(
            "--faults "
                + Words.of(kind)
                + " has no effect here; use "
                + (needsNodes ? "--nodes 3" : "--workloads mixed"));
      }
    }
    if (requested.regions() > 1 && !requested.spansRegions()) {
      warnings.add("--regions has no effect with --nodes 1");
    }
    return warnings;
  }

  static List<String> of(Program program) {
    List<String> warnings = new ArrayList<>();
    for (int id : program.scenario().without()) {
      if (program.steps().stream().noneMatch(step -> step.id() == id)) {
        warnings.add("--without " + id + " has no effect: there is no such step");
      }
    }
    for (Step step : program.steps()) {
      if (step.options().values().get("topic") instanceof String topic
          && !program.topicNames().contains(topic.split("\\.", 2)[0])) {
        warnings.add("step " + step.id() + ": the program has no topic '" + topic + "'");
      }
    }
    return warnings;
  }
}
