package io.millrace.simulation.program;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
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
    return Long.parseLong(text(key));
  }

  public int integer(String key) {
    return Integer.parseInt(text(key));
  }

  /// A duration that is written in seconds.
  public long nanos(String key) {
    return Step.parseSeconds(text(key));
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
