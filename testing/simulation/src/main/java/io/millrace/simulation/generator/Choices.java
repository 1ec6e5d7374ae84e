package io.millrace.simulation.generator;

import io.millrace.simulation.scenario.Scenario;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// A random stream for one concern, so that a new draw in one does not change the others.
final class Choices {
  private final SplittableRandom random;

  /// Scenarios with different faults get unrelated streams.
  Choices(long seed, Scenario scenario, String concern) {
    random =
        new SplittableRandom(
                new SplittableRandom(seed).nextLong() ^ (concern + scenario.faults()).hashCode())
            .split();
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  /// Both bounds are included.
  int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  <T> T of(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// A single one of the choices in half of the cases, and otherwise all.
  <T> List<T> allOrOne(List<T> choices) {
    return oneIn(2) ? List.of(of(choices)) : choices;
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }
}
