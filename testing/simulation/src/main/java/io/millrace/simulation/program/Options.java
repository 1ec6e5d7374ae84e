package io.millrace.simulation.program;

import io.millrace.simulation.scenario.Words;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The `key=value` words of a line, sorted by key.
public record Options(Map<String, String> values) {
  public Options {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  public static Options parse(String words) {
    Map<String, String> values = new TreeMap<>();
    for (String word : words.isBlank() ? new String[0] : words.trim().split("\\s+", -1)) {
      String[] parts = word.split("=", 2);
      if (parts.length < 2 || values.put(parts[0], parts[1]) != null) {
        throw new IllegalArgumentException("'" + word + "' is not key=value, or repeats its key");
      }
    }
    return new Options(values);
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  public boolean is(String key, String value) {
    return value.equals(values.get(key));
  }

  public String text(String key) {
    String value = values.get(key);
    if (value == null) {
      throw new IllegalArgumentException("'" + key + "' is missing");
    }
    return value;
  }

  public long number(String key) {
    try {
      return Long.parseLong(text(key));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(key + ": '" + text(key) + "' is not a 64-bit number", e);
    }
  }

  public int integer(String key) {
    return Words.number(key, text(key), Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  /// A duration that is written in seconds.
  public long nanos(String key) {
    return Step.parseSeconds(text(key));
  }

  /// @throws IllegalArgumentException unless these are exactly the keys
  public Options requireKeys(String... keys) {
    if (!values.keySet().equals(Set.of(keys))) {
      throw new IllegalArgumentException("expected the arguments " + String.join(", ", keys));
    }
    return this;
  }

  public Options only(Collection<String> keys) {
    Map<String, String> rest = new TreeMap<>(values);
    rest.keySet().retainAll(keys);
    return new Options(rest);
  }

  @Override
  public String toString() {
    return values.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
  }
}
