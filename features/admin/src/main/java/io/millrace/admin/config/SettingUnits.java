package io.millrace.admin.config;

import io.millrace.admin.text.Durations;
import io.millrace.admin.text.InvalidInput;
import io.millrace.admin.text.Unit;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts a duration or size with a unit, as in `retention.ms=7d`, to the number that Kafka's
/// settings take. A setting's name gives its unit.
public final class SettingUnits {
  private static final Pattern WITH_UNIT = Pattern.compile("-?[\\d.].*[a-zA-Z]|\\d+(,\\d+)+");

  private SettingUnits() {}

  /// A copy with each value converted, in the same order.
  public static Map<String, String> convert(Map<String, String> settings) {
    Map<String, String> converted = new LinkedHashMap<>(settings);
    converted.replaceAll(SettingUnits::convert);
    return converted;
  }

  /// Any value that is not a number with a suffix or separators stays as it is, for the broker to
  /// validate.
  ///
  /// @throws InvalidInput if the suffix does not fit the setting, or the result is no whole number
  public static String convert(String key, String value) {
    if (!WITH_UNIT.matcher(value.strip()).matches() || !(unit(key) instanceof Unit unit)) {
      return value;
    }
    BigDecimal number = unit.parse(value);
    if (number == null || number.signum() < 0 || number.stripTrailingZeros().scale() > 0) {
      String name = unit.name().toLowerCase(Locale.ROOT).replace('_', ' ');
      throw new InvalidInput(
          key + "=" + value + " is not a whole number of " + name,
          "for example: " + unit.examples());
    }
    return number.toBigInteger().toString();
  }

  /// The value with a unit, as [#convert] accepts it: `7 d`, `1 GiB`. Null if it has none.
  public static @Nullable String display(String key, @Nullable String value) {
    if (value == null || !value.matches("[1-9]\\d{0,14}") || !(unit(key) instanceof Unit unit)) {
      return null;
    }
    long number = Long.parseLong(value);
    if (unit == Unit.BYTES || unit == Unit.BYTES_PER_SECOND) {
      return Stream.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "kB")
          .filter(suffix -> number % size(suffix) == 0)
          .findFirst()
          .map(suffix -> number / size(suffix) + " " + suffix + (unit == Unit.BYTES ? "" : "/s"))
          .orElse(null);
    }
    BigDecimal ms =
        Unit.MILLISECONDS.parse(value + (unit == Unit.MILLISECONDS ? "ms" : unit.name()));
    return ms == null || ms.toBigInteger().bitLength() >= Long.SIZE
        ? null
        : Durations.exact(ms.longValue());
  }

  private static long size(String suffix) {
    return Objects.requireNonNull(Unit.BYTES.parse("1" + suffix)).longValue();
  }

  private static @Nullable Unit unit(String key) {
    if (key.matches(".*(bytes\\.per\\.second|throttled\\.rate)")) {
      return Unit.BYTES_PER_SECOND;
    }
    if (key.matches(
            "batch\\.size|max\\.request\\.size|buffer\\.memory|.*\\.(buffer|receive)\\.size")
        || key.contains(".bytes.between.")) {
      return Unit.BYTES;
    }
    return switch (key.substring(key.lastIndexOf('.') + 1)) {
      case "ms" -> Unit.MILLISECONDS;
      case "seconds" -> Unit.SECONDS;
      case "minutes" -> Unit.MINUTES;
      case "hours" -> Unit.HOURS;
      case "days" -> Unit.DAYS;
      case "bytes" -> Unit.BYTES;
      default -> null;
    };
  }
}
