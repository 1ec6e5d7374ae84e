package io.millrace.simulation.scene;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/// Finds the ends of a numeric setting's range by bisection, since validators do not expose them.
record SettingRange(ConfigKey key) {

  /// The durations, sizes and rates among these settings, by name.
  static List<SettingRange> of(Collection<ConfigKey> keys) {
    return keys.stream()
        .filter(key -> key.type == Type.INT || key.type == Type.LONG)
        .filter(key -> key.name.matches(".*\\b(ms|seconds|minutes|hours|bytes|size|messages)\\b.*"))
        .sorted(Comparator.comparing(key -> key.name))
        .map(SettingRange::new)
        .toList();
  }

  String name() {
    return key.name;
  }

  boolean isLongDuration() {
    return key.type == Type.LONG && key.name.matches(".*\\.(ms|seconds)");
  }

  /// @param isAccepted further checks, such as those across settings
  long highest(LongPredicate isAccepted) {
    return end(key.type == Type.INT ? Integer.MAX_VALUE : Long.MAX_VALUE, isAccepted);
  }

  long lowest(LongPredicate isAccepted) {
    return end(key.type == Type.INT ? Integer.MIN_VALUE : Long.MIN_VALUE, isAccepted);
  }

  private long end(long limit, LongPredicate isAccepted) {
    return bisect(bisect(limit, this::isValid), isAccepted);
  }

  private long bisect(long limit, LongPredicate isLegal) {
    if (isLegal.test(limit)) {
      return limit;
    }
    long legal = key.defaultValue instanceof Number number ? number.longValue() : 1 << 20;
    long illegal = limit;
    while (true) {
      long middle = (legal & illegal) + ((legal ^ illegal) >> 1);
      if (middle == legal || middle == illegal) {
        return legal;
      } else if (isLegal.test(middle)) {
        legal = middle;
      } else {
        illegal = middle;
      }
    }
  }

  private boolean isValid(long value) {
    try {
      if (key.validator != null) {
        key.validator.ensureValid(key.name, key.type == Type.INT ? (Object) (int) value : value);
      }
      return true;
    } catch (ConfigException _) {
      return false;
    }
  }
}
