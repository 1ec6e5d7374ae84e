package io.millrace.simulation.command;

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

    for (FaultKind kind : requested.faults()) {
      if (namesFaults(requested)
          && runs.stream().noneMatch(it -> it.possibleFaults().contains(kind))) {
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

  private static boolean namesFaults(Scenario scenario) {
    return !scenario.faults().equals(FaultKind.usual())
        && !scenario.faults().equals(FaultKind.general());
  }

  static List<String> of(Program program) {
    List<String> warnings = new ArrayList<>();
    Scenario scenario = program.scenario();
    List<String> undrawn =
        scenario.possibleFaults().stream()
            .map(Words::of)
            .filter(it -> !program.has(it) && !program.has("wan-" + it))
            .toList();
    if (namesFaults(scenario) && !undrawn.isEmpty()) {
      warnings.add("this run has no step for the faults " + String.join(", ", undrawn));
    }
    for (String topic : program.topicNames()) {
      if (program.clients().stream()
          .noneMatch(it -> it.topic().equals(topic) && it.kind().isProducer())) {
        warnings.add("no client writes to '" + topic + "', so no record of it is checked");
      }
    }
    for (int id : program.scenario().without()) {
      if (program.steps().stream().noneMatch(step -> step.id() == id)) {
        warnings.add("--without " + id + " has no effect: there is no such step");
      }
    }
    for (Step step : program.steps()) {
      if (step.options().values().get("group") instanceof String group
          && program.clients().stream().noneMatch(it -> it.name().equals(group))) {
        warnings.add("step " + step.id() + ": the program has no client '" + group + "'");
      }
      if (step.options().values().get("topic") instanceof String topic
          && !program.topicNames().contains(topic.split("\\.", 2)[0])) {
        warnings.add("step " + step.id() + ": the program has no topic '" + topic + "'");
      }
    }
    return warnings;
  }
}
