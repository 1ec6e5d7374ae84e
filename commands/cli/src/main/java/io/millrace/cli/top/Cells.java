package io.millrace.cli.top;

import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Text and figures in the cells of a terminal. Names are users' text: their control characters are
/// shown as escapes.
final class Cells {
  private static final String[] UNITS = {"", "k", "M", "G", "T"};
  private static final String UNKNOWN = "-";

  private Cells() {}

  /// How many cells the text takes.
  static int width(String text) {
    return text.codePoints().map(Cells::width).sum();
  }

  private static int width(int character) {
    int type = Character.getType(character);
    if (type == Character.NON_SPACING_MARK
        || type == Character.ENCLOSING_MARK
        || type == Character.FORMAT) {
      return 0;
    }
    // Hangul, the scripts of China and Japan, full-width forms, emoji.
    boolean wide =
        character >= 0x1100 && character <= 0x115f
            || character >= 0x2e80 && character <= 0xa4cf
            || character >= 0xac00 && character <= 0xd7a3
            || character >= 0xf900 && character <= 0xfaff
            || character >= 0xfe30 && character <= 0xfe6f
            || character >= 0xff00 && character <= 0xff60
            || character >= 0xffe0 && character <= 0xffe6
            || character >= 0x1f300 && character <= 0x1faff
            || character >= 0x20000 && character <= 0x3fffd;
    return wide ? 2 : 1;
  }

  /// At most so many cells; what is cut ends with an ellipsis.
  static String cut(String text, int width) {
    if (width(text) <= width) {
      return text;
    }
    var kept = new StringBuilder();
    int used = 0;
    for (int character : text.codePoints().toArray()) {
      used += width(character);
      if (used >= width) {
        break;
      }
      kept.appendCodePoint(character);
    }
    return width <= 0 ? "" : kept.append('…').toString();
  }

  /// Exactly so many cells.
  static String fit(String text, int width, boolean right) {
    String cut = cut(text, width);
    String blanks = " ".repeat(Math.max(0, width - width(cut)));
    return right ? blanks + cut : cut + blanks;
  }

  /// Lines of at most so many cells, broken between words where that is possible.
  static List<String> wrap(String text, int width) {
    List<String> lines = new ArrayList<>();
    String indent = " ".repeat(Math.min(width / 2, text.length() - text.stripLeading().length()));
    String line = "";
    for (String word : text.strip().split(" ")) {
      String longer = line.isEmpty() ? indent + word : line + " " + word;
      if (!line.isEmpty() && width(longer) > width) {
        lines.add(line);
        longer = indent + word;
      }
      line = longer;
    }
    lines.add(line);
    return lines.stream().map(each -> cut(each, width)).toList();
  }

  /// Such as `12.3k`.
  static String count(double value) {
    if (Double.isNaN(value)) {
      return UNKNOWN;
    }
    int unit = 0;
    double scaled = value;
    while (Math.abs(scaled) >= 999.95 && unit < UNITS.length - 1) {
      scaled /= 1_000;
      unit++;
    }
    boolean whole = unit == 0 && (scaled == Math.rint(scaled) || Math.abs(scaled) >= 100);
    return String.format(Locale.ROOT, whole ? "%.0f%s" : "%.1f%s", scaled, UNITS[unit]);
  }

  /// Such as `1.5 MB`.
  static String bytes(double value) {
    return Double.isNaN(value)
        ? UNKNOWN
        : (value < 0 ? "-" : "") + ByteCount.text(Math.round(Math.abs(value)));
  }

  static String percent(double value) {
    return Double.isNaN(value) ? UNKNOWN : String.format(Locale.ROOT, "%.0f %%", value);
  }

  /// Such as `0.4 ms`.
  static String millis(double value) {
    return Double.isNaN(value)
        ? UNKNOWN
        : String.format(Locale.ROOT, value < 10 ? "%.1f ms" : "%.0f ms", value);
  }

  static String age(double ms) {
    return Double.isNaN(ms) ? UNKNOWN : Durations.rounded(Math.round(ms));
  }
}
