package io.millrace.simulation.explore;

import io.millrace.simulation.generator.Features;
import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The pairs of features, commands and faults that took effect in the same run with shared topics.
/// Not thread-safe.
final class PairCoverage {
  private static final int MAX_NAMED = 6;
  private static final List<String> TOPOLOGIES = Words.all(Topology.class);
  private static final List<String> CLUSTER_RESTORES = faults(FaultKind::destroysCluster);

  /// Without `suspend`, after which the records of shared topics would rightly expire.
  private static final List<String> EFFECTS =
      Stream.of(
              Features.all(),
              Command.ALL.stream().map(Command::name).toList(),
              faults(it -> it != FaultKind.SUSPEND),
              Words.all(WanFault.class))
          .flatMap(List::stream)
          .toList();

  private final Map<String, Set<String>> partners = new TreeMap<>();

  /// How many selected programs had each pair that had not taken effect yet.
  private final Map<List<String>, Integer> attempts = new HashMap<>();

  /// Selects the program with the most missing pairs for its size. A pair counts less after each
  /// attempt, so that unlikely ones do not take over.
  ///
  /// @return its index
  int select(List<Program> candidates) {
    List<Double> scores = candidates.stream().map(this::score).toList();
    int best = scores.indexOf(Collections.max(scores));
    missing(plannedEffects(candidates.get(best)))
        .forEach(pair -> attempts.merge(pair, 1, Integer::sum));
    return best;
  }

  private double score(Program program) {
    List<String> planned = plannedEffects(program);
    return missing(planned).mapToDouble(pair -> Math.pow(0.5, attempts.getOrDefault(pair, 0))).sum()
        / Math.pow(planned.size(), 2);
  }

  private Stream<List<String>> missing(List<String> effects) {
    return effects.stream()
        .flatMap(one ->
            effects.stream()
                .filter(other ->
                    one.compareTo(other) < 0
                        && isValid(one, other)
                        && !partners.getOrDefault(one, Set.of()).contains(other))
                .map(other -> List.of(one, other)));
  }

  private static List<String> plannedEffects(Program program) {
    return Stream.concat(
            Features.of(program, _ -> true).stream(), program.steps().stream().map(Step::action))
        .filter(EFFECTS::contains)
        .distinct()
        .toList();
  }

  void add(List<String> effects) {
    effects.forEach(
        effect -> partners.computeIfAbsent(effect, _ -> new TreeSet<>()).addAll(effects));
  }

  /// A table in Markdown; nothing if no run had shared topics.
  List<String> lines() {
    if (partners.isEmpty()) {
      return List.of();
    }
    List<String> seen = EFFECTS.stream().filter(partners::containsKey).toList();
    List<String> lines =
        new ArrayList<>(List.of("| took effect | pairs | never together with |", "|---|---|---|"));
    int covered = 0;
    int possible = 0;
    for (String effect : EFFECTS) {
      Set<String> met = partners.getOrDefault(effect, Set.of());
      List<String> valid = EFFECTS.stream().filter(other -> isValid(effect, other)).toList();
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
    List<String> unseen = EFFECTS.stream().filter(effect -> !seen.contains(effect)).toList();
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

  private static List<String> faults(Predicate<FaultKind> filter) {
    return Stream.of(FaultKind.values()).filter(filter).map(Words::of).toList();
  }

  /// A pair is invalid only if no program can have it. Unlikely pairs count.
  private static boolean isValid(String one, String other) {
    return !one.equals(other) && !excludes(one, other) && !excludes(other, one);
  }

  private static boolean excludes(String one, String other) {
    return (TOPOLOGIES.contains(one) && TOPOLOGIES.contains(other))
        || switch (one) {
          case "single" -> other.startsWith("links/") || other.startsWith("wan-");
          case "prefixed" -> other.equals("links/reverse");
          case "links/drop-lease" -> TOPOLOGIES.contains(other) && !other.equals("lease");
          case "default-timers" -> CLUSTER_RESTORES.contains(other);
          default -> false;
        };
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
