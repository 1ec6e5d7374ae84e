package io.millrace.simulation.explore;

import io.millrace.simulation.generator.Features;
import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
// Not thread-safe.
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The pairs of features, commands and faults that took effect in the same run with shared topics.
final class PairCoverage {
  private static final int MAX_NAMED = 6;

  private final Map<String, Set<String>> partners = new TreeMap<>();

  void add(List<String> effects) {
    effects.forEach(
        effect -> partners.computeIfAbsent(effect, _ -> new TreeSet<>()).addAll(effects));
  }

  /// A table in Markdown; nothing if no run had shared topics.
  List<String> lines() {
    if (partners.isEmpty()) {
      return List.of();
    }
    List<String> all =
        Stream.of(
                Features.all(),
                Command.ALL.stream().map(Command::name).toList(),
                Words.all(FaultKind.class),
                Words.all(WanFault.class))
            .flatMap(List::stream)
            .toList();
    List<String> seen = all.stream().filter(partners::containsKey).toList();
    List<String> lines =
        new ArrayList<>(List.of("| took effect | pairs | never together with |", "|---|---|---|"));
    int covered = 0;
    int possible = 0;
    for (String effect : all) {
      Set<String> met = partners.getOrDefault(effect, Set.of());
      List<String> valid =
          all.stream()
              .filter(other -> !excludes(effect, other) && !excludes(other, effect))
              .toList();
      long count = valid.stream().filter(met::contains).count();
      covered += (int) count;
      possible += valid.size();
      if (!met.isEmpty()) {
        lines.add(
            "| "
                + effect
                + " | "
                + count
                + " of "
                + valid.size()
                + " | "
                + abbreviate(
                    valid.stream().filter(it -> seen.contains(it) && !met.contains(it)).toList())
                + " |");
      }
    }
    List<String> unseen = all.stream().filter(effect -> !seen.contains(effect)).toList();
    lines.addAll(
        List.of(
            "",
            covered / 2
                + " of "
                + possible / 2
                + " pairs took effect. Never took effect: "
                + (unseen.isEmpty() ? "nothing" : String.join(", ", unseen))
                + ".",
            ""));
    return lines;
  }

  private static boolean excludes(String one, String other) {
    List<String> topologies = Words.all(Topology.class);
    return one.equals(other)
        || (topologies.contains(one)
            && (topologies.contains(other)
                || (other.equals("links/drop-lease") && !one.equals("lease"))))
        || (one.equals("single") && (other.startsWith("links/") || other.startsWith("wan-")));
  }

  private static String abbreviate(List<String> names) {
    return names.stream()
        .limit(MAX_NAMED)
        .collect(
            Collectors.joining(
                ", ",
                "",
                names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : ""));
  }
}
