package io.millrace.admin.text;

import java.math.BigDecimal;
import java.util.Locale;

/// Formats counts. Sizes are formatted by [ByteCount].
public final class Counts {
  private Counts() {}

  /// `12,345`.
  public static String grouped(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /// `1 record`, `12,345 records`.
  public static String of(long count, String noun) {
    return grouped(count) + " " + noun + (count == 1 ? "" : "s");
  }

  /// Without grouping or exponent, as a command accepts it: `10000000`, `0.5`.
  public static String plain(double value) {
    return Double.isFinite(value)
        ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
        : Double.toString(value);
  }
}
