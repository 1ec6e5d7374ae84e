package io.millrace.admin.text;

/// Formats durations.
public final class Durations {
  private static final String[] UNITS = {"d", "h", "min", "s"};
  private static final long[] UNIT_MS = {86_400_000, 3_600_000, 60_000, 1_000};

  private Durations() {}

  /// For measurements. Rounds down to the largest unit that fits twice: `90 s`, `12 min`, `4 d`.
  public static String rounded(long ms) {
    for (int i = 0; i < UNITS.length; i++) {
      if (ms >= 2 * UNIT_MS[i]) {
        return ms / UNIT_MS[i] + " " + UNITS[i];
      }
    }
    return ms > 0 && ms < 1_000 ? "<1 s" : ms / 1_000 + " s";
  }

  /// For settings. Uses the largest unit that loses nothing: `7 d`, `90 s`, `1500 ms`.
  public static String exact(long ms) {
    for (int i = 0; i < UNITS.length; i++) {
      if (ms >= UNIT_MS[i] && ms % UNIT_MS[i] == 0) {
        return ms / UNIT_MS[i] + " " + UNITS[i];
      }
    }
    return ms + " ms";
  }
}
