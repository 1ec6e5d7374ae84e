package io.millrace.admin.text;

import java.util.Locale;

/// Formats counts. Sizes are formatted by [io.millrace.metadata.balance.ByteCount].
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
}
