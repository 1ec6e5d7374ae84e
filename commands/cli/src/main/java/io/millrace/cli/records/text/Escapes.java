package io.millrace.cli.records.text;

import io.millrace.toolkit.CommandFailure;

/// Characters that a shell does not let people type, as they write them: `\t`, `\n`, `\r`, `\0`,
/// `\\`, `\x1f`.
public final class Escapes {
  private Escapes() {}

  /// The text with its escapes replaced.
  ///
  /// @param option where it was given, for the message
  /// @throws CommandFailure if an escape is none of these
  public static String replace(String option, String text) {
    var replaced = new StringBuilder(text.length());
    int at = 0;
    while (at < text.length()) {
      char each = text.charAt(at++);
      if (each != '\\' || at == text.length()) {
        replaced.append(each);
        continue;
      }
      char name = text.charAt(at++);
      switch (name) {
        case 't' -> replaced.append('\t');
        case 'n' -> replaced.append('\n');
        case 'r' -> replaced.append('\r');
        case '0' -> replaced.append('\0');
        case '\\' -> replaced.append('\\');
        case 'x' -> {
          int end = Math.min(at + 2, text.length());
          String digits = text.substring(at, end);
          if (!digits.matches("[0-9a-fA-F]{2}")) {
            throw unknown(option, "\\x" + digits);
          }
          replaced.append((char) Integer.parseInt(digits, 16));
          at = end;
        }
        default -> throw unknown(option, "\\" + name);
      }
    }
    return replaced.toString();
  }

  private static CommandFailure unknown(String option, String escape) {
    return CommandFailure.usage(
        option + ": there is no escape " + escape, "these are: \\t \\n \\r \\0 \\\\ \\x1f");
  }
}
