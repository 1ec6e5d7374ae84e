package io.millrace.admin.text;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The unit of a quantity that a user enters, and the parser for all such quantities.
///
/// A bare number is in this unit. A number with a suffix of the same dimension is converted, so
/// `HOURS` reads `1d` as 24. Ambiguous text, such as `1,5`, is refused.
public enum Unit {
  COUNT(Dimension.COUNT, 1),
  PER_SECOND(Dimension.COUNT, 1),
  PERCENT(Dimension.PERCENT, 1),
  BYTES(Dimension.BYTES, 1),
  GB(Dimension.BYTES, 1_000_000_000),
  TB(Dimension.BYTES, 1_000_000_000_000L),
  BYTES_PER_SECOND(Dimension.BYTES, 1),
  MB_PER_SECOND(Dimension.BYTES, 1_000_000),
  GBIT_PER_SECOND(Dimension.BITS, 1_000_000_000),
  MILLISECONDS(Dimension.TIME, 1),
  SECONDS(Dimension.TIME, 1_000),
  MINUTES(Dimension.TIME, 60_000),
  HOURS(Dimension.TIME, 3_600_000),
  DAYS(Dimension.TIME, 86_400_000);

  private enum Dimension {
    COUNT,
    PERCENT,
    BYTES,
    BITS,
    TIME
  }

  private static final int MAX_LENGTH = 100;
  private static final Pattern TERM =
      Pattern.compile(
          "(?=\\.?\\d)((?:[1-9]\\d{0,2}(?:[,_]\\d{3})+|\\d*)(?:\\.\\d*)?(?:[eE][+-]?\\d{1,3})?)"
              + " ?([a-zA-Z%]*)");

  private final Dimension dimension;
  private final long scale;

  Unit(Dimension dimension, long scale) {
    this.dimension = dimension;
    this.scale = scale;
  }

  /// The quantity in this unit; null if the text is invalid or exceeds the range of a `double`.
  public @Nullable BigDecimal parse(String text) {
    if (text.length() > MAX_LENGTH) {
      return null;
    }
    String signed =
        name().endsWith("PER_SECOND") ? text.strip().replaceFirst("/[sS]$", "") : text.strip();
    String terms = signed.replaceFirst("^[+-]", "");
    Matcher term = TERM.matcher(terms);
    boolean compound = !term.matches();
    if (terms.isEmpty() || (compound && dimension != Dimension.TIME)) {
      return null;
    }
    BigDecimal sum = BigDecimal.ZERO;
    for (int at = 0; at < terms.length(); at = term.end()) {
      if (!term.region(at, terms.length()).lookingAt()) {
        return null;
      }
      long factor = term.group(2).isEmpty() && !compound ? scale : factor(term.group(2));
      if (factor == 0) {
        return null;
      }
      var number = new BigDecimal(term.group(1).replaceAll("[,_]", ""));
      sum = sum.add(number.multiply(BigDecimal.valueOf(factor)));
    }
    BigDecimal value =
        sum.divide(
            BigDecimal.valueOf(signed.startsWith("-") ? -scale : scale), MathContext.DECIMAL128);
    return Double.isFinite(value.doubleValue()) ? value : null;
  }

  /// The same, but also null for a fraction, and for `1.000`, which is a thousand in many locales.
  public @Nullable BigDecimal parseWhole(String text) {
    BigDecimal value = parse(text);
    return value == null || value.stripTrailingZeros().scale() > 0 || text.strip().endsWith(".000")
        ? null
        : value;
  }

  /// Valid inputs, for an error message.
  public String examples() {
    return switch (dimension) {
      case COUNT -> "3, 1,000, 5k or 1M";
      case PERCENT -> "85 or 85%";
      case BYTES -> "100, 1KB, 10MiB or 2TB";
      case BITS -> "25, 10Gbit or 500Mbit";
      case TIME -> "30, 90s, 5min, 2h or 7d";
    };
  }

  /// The size of a suffix in the dimension's smallest unit; 0 if it is not allowed.
  private long factor(String suffix) {
    if (isAmbiguous(suffix)) {
      return 0;
    }
    String lower = suffix.toLowerCase(Locale.ROOT);
    return switch (dimension) {
      case COUNT -> lower.matches("[kmg]") ? power(1_000, lower) : 0;
      case PERCENT -> lower.equals("%") ? 1 : 0;
      case BYTES ->
          lower.matches("b|[kmgtp]i?b?") ? power(lower.contains("i") ? 1_024 : 1_000, lower) : 0;
      case BITS -> lower.matches("[kmgt](bit|bps)?") ? power(1_000, lower) : 0;
      case TIME -> milliseconds(lower);
    };
  }

  private boolean isAmbiguous(String suffix) {
    return switch (dimension) {
      // Kubernetes writes half a core as 500m.
      case COUNT -> suffix.equals("m");
      // As MB/s, 2k could mean 2,000 MB/s or 2 kB/s.
      case BYTES -> scale > 1 && suffix.equalsIgnoreCase("k");
      case BITS -> suffix.equalsIgnoreCase("k") || suffix.endsWith("Bps");
      // Minutes or months.
      case TIME -> suffix.equals("M") || (this == DAYS && suffix.equals("m"));
      case PERCENT -> false;
    };
  }

  private static long power(long base, String suffix) {
    return Math.powExact(base, "bkmgtp".indexOf(suffix.charAt(0)));
  }

  private static long milliseconds(String suffix) {
    return switch (suffix) {
      case "ms" -> 1;
      case "s", "sec", "second", "seconds" -> SECONDS.scale;
      case "m", "min", "minute", "minutes" -> MINUTES.scale;
      case "h", "hour", "hours" -> HOURS.scale;
      case "d", "day", "days" -> DAYS.scale;
      case "w", "week", "weeks" -> 7 * DAYS.scale;
      case "y", "year", "years" -> 365 * DAYS.scale;
      default -> 0;
    };
  }
}
