package io.millrace.log.config;

import java.util.Map;

/// Reads properties of a node that Kafka does not have.
public final class OwnProperties {

  private static final long MOST = 1L << 40;

  private OwnProperties() {}

  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static long number(Map<String, ?> properties, String key, long unset, long least) {
    Object value = properties.get(key);
    if (value == null) {
      return unset;
    }
    try {
      long number = Long.parseLong(value.toString().strip());
      if (number >= least && number <= MOST) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Said below.
    }
    throw new IllegalArgumentException(key + " must be a number from " + least + " to " + MOST);
  }
}
