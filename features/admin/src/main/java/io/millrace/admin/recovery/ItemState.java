package io.millrace.admin.recovery;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Whether a cluster has an item of a backup, or of the files of `millrace apply`.
public enum ItemState {
  MISSING,
  EQUAL,
  DIFFERENT;

  private static final Pattern NUMBER = Pattern.compile("[-+]?\\d*\\.?\\d+([eE][-+]?\\d{1,3})?");

  /// A topic may have further settings, and other replicas.
  ///
  /// @param current the cluster's item with the same description
  public static ItemState compare(BackupItem wanted, @Nullable BackupItem current) {
    return of(
        current,
        it -> {
          if (wanted instanceof BackupItem.Topic topic && it instanceof BackupItem.Topic existing) {
            return topic.partitions() == existing.partitions()
                && differences(topic.settings(), existing.settings()).isEmpty();
          }
          return wanted instanceof BackupItem.Setting setting
                  && it instanceof BackupItem.Setting existing
              ? isSame(setting.value(), existing.value())
              : wanted.equals(it);
        });
  }

  public static <T> ItemState of(@Nullable T current, Predicate<T> equal) {
    return current == null ? MISSING : equal.test(current) ? EQUAL : DIFFERENT;
  }

  /// The wanted settings that are absent or have another value.
  public static SortedMap<String, String> differences(
      Map<String, String> wanted, Map<String, String> current) {
    SortedMap<String, String> differences = new TreeMap<>(wanted);
    differences
        .entrySet()
        .removeIf(
            it -> current.get(it.getKey()) instanceof String now && isSame(it.getValue(), now));
    return differences;
  }

  /// Brokers report a value as they have parsed it: `0` as `0.0`, and `TRUE` as `true`.
  private static boolean isSame(String left, String right) {
    return left.equals(right) || parsed(left).equals(parsed(right));
  }

  private static Object parsed(String value) {
    String text = value.strip();
    if (NUMBER.matcher(text).matches()) {
      return new BigDecimal(text).stripTrailingZeros();
    }
    return text.matches("(?i)true|false")
        ? text.toLowerCase(Locale.ROOT)
        : Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
  }
}
