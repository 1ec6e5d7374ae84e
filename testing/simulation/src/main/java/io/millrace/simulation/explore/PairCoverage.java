package io.millrace.simulation.explore;

import io.millrace.simulation.generator.Effects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The pairs of features, commands and faults that took effect in the same run with shared topics.
/// Not thread-safe.
final class PairCoverage {
  private static final int MAX_NAMED = 6;
  private static final int MAX_ATTEMPTS = 12;

  /// By effect, the others that one program can have with it. Unlikely pairs count.
  private final Map<String, List<String>> validPartners = new HashMap<>();

  private final Map<String, Set<String>> partners = new TreeMap<>();

  /// How often each pair was selected.
  private final Map<List<String>, Integer> attempts = new HashMap<>();

  /// Selects the effects of the next program: one missing pair, and then greedily each effect that
  /// gives the most missing pairs for the cost.
  ///
  /// @return nothing if every pair has taken effect or has had all its attempts
  Optional<Effects> select(long seed) {
    List<String> candidates = new ArrayList<>(Effects.ALL);
    Collections.shuffle(candidates, new SplittableRandom(seed));
    Optional<Effects> selected =
        candidates.stream()
            .flatMap(one -> validPartners(one).stream().map(other -> List.of(one, other)))
            .max(Comparator.comparingDouble(this::weight))
            .filter(pair -> weight(pair) > 0)
            .map(pair -> extend(Effects.of(pair), weight(pair), candidates));
    Set<String> names = selected.map(Effects::names).orElse(Set.of());
    names.forEach(
        one -> names.forEach(other -> attempts.merge(List.of(one, other), 1, Integer::sum)));
    return selected;
  }

  private Effects extend(Effects effects, double weight, List<String> candidates) {
    Effects best = effects;
    double bestWeight = weight;
    double bestRatio = weight / effects.cost();
    for (String candidate : candidates) {
      double gain =
          effects.names().stream().mapToDouble(it -> weight(List.of(it, candidate))).sum();
      if (gain == 0 || effects.has(candidate)) {
        continue;
      }
      Effects larger = effects.with(candidate);
      double ratio = larger.fitOneProgram() ? (weight + gain) / larger.cost() : 0;
      if (ratio > bestRatio) {
        best = larger;
        bestWeight = weight + gain;
        bestRatio = ratio;
      }
    }
    return best.equals(effects) ? effects : extend(best, bestWeight, candidates);
  }

  /// A missing pair counts less after each attempt, so that unlikely ones do not take over.
  private double weight(List<String> pair) {
    if (partners.getOrDefault(pair.getFirst(), Set.of()).contains(pair.getLast())) {
      return 0;
    }
    int count = attempts.getOrDefault(pair, 0);
    return count < MAX_ATTEMPTS ? 1.0 / (1 + count) : 0;
  }

  private List<String> validPartners(String effect) {
    return validPartners.computeIfAbsent(
        effect,
        _ ->
            Effects.ALL.stream()
                .filter(other ->
                    !other.equals(effect) && Effects.of(List.of(effect, other)).fitOneProgram())
                .toList());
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
    List<String> seen = Effects.ALL.stream().filter(partners::containsKey).toList();
    List<String> lines =
        new ArrayList<>(List.of("| took effect | pairs | never together with |", "|---|---|---|"));
    int covered = 0;
    int possible = 0;
    for (String effect : Effects.ALL) {
      Set<String> met = partners.getOrDefault(effect, Set.of());
      List<String> valid = validPartners(effect);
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
    List<String> unseen = Effects.ALL.stream().filter(effect -> !seen.contains(effect)).toList();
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
