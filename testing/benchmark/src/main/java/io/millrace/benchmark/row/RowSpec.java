package io.millrace.benchmark.row;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An entry in the table of rows: its name, its runner, and how its runs are scheduled.
///
/// @param name as `--rows` takes it
/// @param title describes the load in the report
/// @param maxRuns limits the repetitions of a row that takes minutes
/// @param nodes on which all runs of a broker take place; null for the shared broker
public record RowSpec(
    String name, String title, Row runner, Set<Trait> traits, int maxRuns, @Nullable Nodes nodes) {
  /// A deviation from the default schedule, in which running brokers warm up and then alternate.
  public enum Trait {
    /// The runner starts and stops the broker itself, with no other broker running.
    ALONE,
    /// The runner keeps its own processes between runs, so one broker completes all its runs before
    /// the next starts. Two builds still alternate, unless the row is [#BUSY_BETWEEN_RUNS].
    SEQUENTIAL,
    /// Its clients use CPU between runs: waiting consumers repeat their fetches.
    BUSY_BETWEEN_RUNS,
    /// The floor can serve the load too.
    FLOOR,
    /// [Runner#warmUp] is skipped.
    NO_WARM_UP,
    /// It runs only if `--rows` or `--set` selects it.
    BY_NAME,
    /// The checks of each run are printed, not only those of the last one.
    PRINTS_RUNS
  }

  public static RowSpec row(String name, Row runner, Trait... traits) {
    return new RowSpec(name, name, runner, Set.of(traits), Integer.MAX_VALUE, null);
  }

  /// Starts the row's nodes first.
  public Runner prepare(Trial trial) throws IOException {
    return runner.prepare(nodes == null ? trial : trial.start(nodes));
  }

  public RowSpec on(Nodes cluster) {
    return new RowSpec(name, title, runner, traits, maxRuns, cluster);
  }

  public RowSpec titled(String text) {
    return new RowSpec(name, text, runner, traits, maxRuns, nodes);
  }

  public RowSpec withMaxRuns(int runs) {
    return new RowSpec(name, title, runner, traits, runs, nodes);
  }

  public RowSpec with(Trait first, Trait... more) {
    Set<Trait> all = EnumSet.of(first, more);
    all.addAll(traits);
    return new RowSpec(name, title, runner, all, maxRuns, nodes);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
