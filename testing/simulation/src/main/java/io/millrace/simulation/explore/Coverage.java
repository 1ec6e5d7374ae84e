package io.millrace.simulation.explore;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.rewrite.CoverageMark;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Where the runs of an exploration have been, as a table in Markdown: by number of nodes, by
/// durability, by the kinds of faults that could be drawn, by each kind of client that took part,
/// by each kind of fault that was done, and by each [CoverageMark] that was reached; and by name
/// those that never were. Not thread-safe.
final class Coverage {

  /// How many kinds a row names.
  private static final int FEW = 3;

  private static final double NANOS_AN_HOUR = 3_600e9;

  private static final String REACHED = "6 reached: ";

  private final Map<String, Sum> rows = new TreeMap<>();

  final PairCoverage pairs = new PairCoverage();

  private static final class Sum {
    private int seeds;
    private int failed;
    private long virtualNanos;
    private long faults;
    private long requests;

    private void add(RunResult result, long faultsOfIt) {
      seeds++;
      failed += result.failed() ? 1 : 0;
      virtualNanos += result.virtualNanos();
      faults += faultsOfIt;
      requests += result.requests();
    }
  }

  void add(RunResult result) {
    Scenario scenario =
        Programs.isProgram(result.scenario())
            ? result.program().scenario()
            : Scenario.parse(result.scenario());
    long faults = result.faults().values().stream().mapToInt(Integer::intValue).sum();
    add("1 nodes: " + scenario.nodes(), result, faults);
    add("2 durability: " + Words.of(scenario.durability()), result, faults);
    add("3 may draw: " + drawn(scenario), result, faults);
    scenario
        .workloads()
        .forEach(workload -> add("4 clients: " + Words.of(workload), result, faults));
    result.faults().forEach((kind, count) -> add("5 fault: " + Words.of(kind), result, count));
    result.coverageMarks().forEach(mark -> add(REACHED + mark, result, faults));

    pairs.add(result.effects());
  }

  private void add(String row, RunResult result, long faults) {
    rows.computeIfAbsent(row, _ -> new Sum()).add(result, faults);
  }

  private static String drawn(Scenario scenario) {
    int kinds = scenario.faults().size();
    if (kinds > FEW) {
      return scenario.faults().equals(FaultKind.general())
          ? "all faults"
          : scenario.faults().equals(FaultKind.usual()) ? "usual faults" : kinds + " kinds";
    }
    List<String> names = new ArrayList<>();
    scenario.faults().forEach(kind -> names.add(Words.of(kind)));
    return names.isEmpty() ? "no faults" : String.join(" and ", names) + " only";
  }

  /// How many of the marks were reached.
  int marks() {
    return (int) rows.keySet().stream().filter(row -> row.startsWith(REACHED)).count();
  }

  /// The table's lines. A fault's row counts faults of that kind, the others all of their runs.
  List<String> lines() {
    List<String> lines = new ArrayList<>(pairs.lines());
    lines.add("| runs | seeds | failed | virtual hours | faults | requests |");
    lines.add("|---|---|---|---|---|---|");
    rows.forEach((row, sum) ->
        lines.add(
            String.format(
                Locale.ROOT,
                "| %s | %d | %d | %.2f | %d | %d |",
                row.substring(2),
                sum.seeds,
                sum.failed,
                sum.virtualNanos / NANOS_AN_HOUR,
                sum.faults,
                sum.requests)));
    String missed =
        Arrays.stream(CoverageMark.values())
            .map(CoverageMark::toString)
            .filter(mark -> !rows.containsKey(REACHED + mark))
            .collect(Collectors.joining(", "));
    lines.add("");
    lines.add("Never reached: " + (missed.isEmpty() ? "nothing" : missed) + ".");
    return lines;
  }
}
