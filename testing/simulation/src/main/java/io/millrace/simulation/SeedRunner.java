package io.millrace.simulation;

import io.millrace.simulation.model.ClientHistory;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// Runs seeds one after the other, on one thread. Outside of tests it is a [RunLoader].
@FunctionalInterface
public interface SeedRunner {

  /// @param scenario as [io.millrace.simulation.generator.Programs#of] takes it
  /// @throws IllegalStateException when the run could not even begin
  RunResult run(long seed, String scenario);

  /// The same run with a longer story.
  ///
  /// @param record the value of a record with whose history the story ends
  /// @param logs the level from which the story includes the nodes' logs
  default RunResult runWithDetails(
      long seed, String scenario, @Nullable String record, @Nullable Level logs) {
    return run(seed, scenario);
  }

  /// Repeats a run whose failure names a record, to add the history of that record.
  default RunResult explain(RunResult result, @Nullable Level logs) {
    return ClientHistory.valueIn(result.failure())
        .map(record -> runWithDetails(result.seed(), result.scenario(), record, logs))
        .orElse(result);
  }
}
