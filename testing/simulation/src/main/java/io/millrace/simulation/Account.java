package io.millrace.simulation;

import io.millrace.simulation.model.Fate;
import io.millrace.simulation.scenario.Words;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The acknowledged records of one or more runs, by their [Fate].
public final class Account {
  private final Map<Fate, Long> counts = new EnumMap<>(Fate.class);

  /// @param run as in [RunResult#account]
  public Account add(Map<String, Long> run) {
    run.forEach((fate, count) -> counts.merge(Fate.valueOf(fate), count, Long::sum));
    return this;
  }

  public long checked() {
    return sum(false);
  }

  public long excused() {
    return sum(true);
  }

  public double excusedPercent() {
    return 100.0 * excused() / Math.max(1, checked() + excused());
  }

  private long sum(boolean excused) {
    return counts.entrySet().stream()
        .filter(it -> it.getKey().isExcused() == excused)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private String list(boolean excused) {
    return sum(excused) == 0
        ? ""
        : counts.entrySet().stream()
            .filter(it -> it.getKey().isExcused() == excused)
            .map(it -> Words.of(it.getKey()) + " " + it.getValue())
            .collect(Collectors.joining(", ", " (", ")"));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "account: %d acknowledged, %d checked%s, %d excused%s, which is %.1f %%",
        checked() + excused(),
        checked(),
        list(false),
        excused(),
        list(true),
        excusedPercent());
  }
}
