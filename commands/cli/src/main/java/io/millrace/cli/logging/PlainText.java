package io.millrace.cli.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Keeps what clients send, such as their ids, from looking like something else in a log of plain
/// lines: further lines of a text are indented, and control characters are written out.
final class PlainText {
  private PlainText() {}

  static void append(StringBuilder into, String text) {
    for (int i = 0; i < text.length(); i++) {
      char at = text.charAt(i);
      if (at == '\n') {
        into.append("\n    ");
      } else if (at != '\t' && Character.isISOControl(at)) {
        into.append(String.format(Locale.ROOT, "\\u%04x", (int) at));
      } else {
        into.append(at);
      }
    }
  }

  /// The stack trace, with a line feed at the end; nothing for null.
  static void appendTrace(StringBuilder into, @Nullable Throwable thrown) {
    if (thrown == null) {
      return;
    }
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace, true));
    trace
        .toString()
        .lines()
        .forEach(line -> {
          // An exception's message may have lines of its own that look like events.
          boolean event = !line.isEmpty() && (line.charAt(0) == '[' || isDigit(line.charAt(0)));
          append(into.append(event ? "    " : ""), line);
          into.append('\n');
        });
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
