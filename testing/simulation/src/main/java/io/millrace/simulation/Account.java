package io.millrace.simulation;

import io.millrace.simulation.model.Excuse;
import io.millrace.simulation.model.Fate;
import io.millrace.simulation.scenario.Words;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The count of each [Fate] and [Excuse] in one or more runs.
public final class Account {
  private final Map<String, Long> counts = new HashMap<>();

  /// @param run as in [RunResult#account]
  public Account add(Map<String, Long> run) {
    run.forEach((name, count) -> counts.merge(name, count, Long::sum));
    return this;
  }

  public long checked() {
    return Stream.of(Fate.values()).mapToLong(this::count).sum();
  }

  public long excused() {
    return excuses(true).mapToLong(this::count).sum();
  }

  public double excusedPercent() {
    return 100.0 * excused() / Math.max(1, checked() + excused());
  }

  private long count(Enum<?> outcome) {
    return counts.getOrDefault(outcome.name(), 0L);
  }

  private static Stream<Excuse> excuses(boolean ofRecords) {
    return Stream.of(Excuse.values()).filter(it -> it.countsRecords() == ofRecords);
  }

  private String list(Stream<? extends Enum<?>> outcomes) {
    return outcomes.map(it -> Words.of(it) + " " + count(it)).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "account: %d acknowledged, %d checked (%s), %d excused (%s), which is %.1f %%; suspended rules: %s",
        checked() + excused(),
        checked(),
        list(Stream.of(Fate.values())),
        excused(),
        list(excuses(true)),
        excusedPercent(),
        list(excuses(false)));
  }
}
