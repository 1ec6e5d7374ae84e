package io.millrace.cli.quota;

import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.text.InvalidInput;
import io.millrace.admin.text.Unit;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The arguments `prefix NAME`, and the limits or their names after them.
record LimitWords(String prefix, List<String> rest) {

  private static final List<String> KEYS =
      List.of("max_partitions", "min_replicas", "max_disk_bytes");
  private static final String ALLOWED =
      "for example: prefix orders. max_partitions=100 min_replicas=3 max_disk_bytes=1TB";

  /// Null if the words name a client instead.
  static @Nullable LimitWords parse(List<String> words) {
    if (words.isEmpty() || !words.getFirst().equals("prefix")) {
      return null;
    }
    if (words.size() == 1) {
      throw new InvalidInput("which prefix?", ALLOWED);
    }
    var parsed = new LimitWords(words.get(1), words.subList(2, words.size()));
    validated(parsed.none());
    return parsed;
  }

  Limit none() {
    return new Limit(prefix, null, null, null);
  }

  /// Reads the rest as `KEY=VALUE`.
  Limit assignIn(Limit current) {
    if (rest.isEmpty()) {
      throw new InvalidInput("which limit?", ALLOWED);
    }
    Map<String, @Nullable Long> values = new HashMap<>();
    for (String word : rest) {
      String[] parts = word.split("=", 2);
      Unit unit = key(parts[0]).endsWith("_bytes") ? Unit.BYTES : Unit.COUNT;
      BigDecimal value = parts.length == 2 ? unit.parseWhole(parts[1]) : null;
      if (value == null || value.toBigInteger().bitLength() >= Long.SIZE) {
        throw new InvalidInput(word + " is not a valid limit", "for example: " + unit.examples());
      }
      values.put(parts[0], value.longValue());
    }
    return with(current, values);
  }

  /// Reads the rest as `KEY`. None stands for all.
  Limit removeFrom(Limit current) {
    Map<String, @Nullable Long> values = new HashMap<>();
    (rest.isEmpty() ? KEYS : rest).forEach(word -> values.put(key(word), null));
    return with(current, values);
  }

  private Limit with(Limit current, Map<String, @Nullable Long> values) {
    Integer minReplicas = current.minReplicas();
    if (values.containsKey("min_replicas")) {
      minReplicas =
          values.get("min_replicas") instanceof Long count
              ? Integer.valueOf(Math.clamp(count.longValue(), 0, Integer.MAX_VALUE))
              : null;
    }
    return validated(
        new Limit(
            prefix,
            values.containsKey("max_partitions")
                ? values.get("max_partitions")
                : current.maxPartitions(),
            minReplicas,
            values.containsKey("max_disk_bytes")
                ? values.get("max_disk_bytes")
                : current.maxDiskBytes()));
  }

  private static Limit validated(Limit limit) {
    try {
      limit.validate();
      return limit;
    } catch (InvalidRequestException e) {
      throw new InvalidInput(String.valueOf(e.getMessage()), ALLOWED);
    }
  }

  private static String key(String word) {
    if (!KEYS.contains(word)) {
      throw new InvalidInput("there is no limit " + word + " for a prefix", ALLOWED);
    }
    return word;
  }
}
