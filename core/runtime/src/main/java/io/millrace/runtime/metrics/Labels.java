package io.millrace.runtime.metrics;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The labels of a sample. Immutable, so that several families can share an instance.
public final class Labels {

  private final String[] namesAndValues;

  private Labels(String[] namesAndValues) {
    this.namesAndValues = namesAndValues;
  }

  /// @param namesAndValues alternating; the array must not be modified afterwards
  public static Labels of(String... namesAndValues) {
    return new Labels(namesAndValues);
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /// The value of a label, or the empty string if it is absent.
  public String get(String name) {
    for (int i = 0; i < size(); i++) {
      if (name(i).equals(name)) {
        return value(i);
      }
    }
    return "";
  }

  public int size() {
    return namesAndValues.length / 2;
  }

  public String name(int index) {
    return namesAndValues[2 * index];
  }

  public String value(int index) {
    return namesAndValues[2 * index + 1];
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Labels labels && Arrays.equals(namesAndValues, labels.namesAndValues);
  }

  /// With the usual multiplier of 31, numbered topics and their partitions would often collide.
  @Override
  public int hashCode() {
    int hash = 0;
    for (String text : namesAndValues) {
      hash = hash * 1_000_003 + text.hashCode();
    }
    return hash;
  }
}
