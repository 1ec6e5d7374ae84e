package io.millrace.admin.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Commands that people paste into a shell, whatever names are in them.
public final class ShellWords {

  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:=,@%+-]+");

  private ShellWords() {}

  /// One line that a shell reads as these words. Control characters are written as escapes: a
  /// terminal would obey them.
  public static String of(List<String> words) {
    return words.stream().map(ShellWords::word).collect(Collectors.joining(" "));
  }

  /// One word of such a line.
  public static String word(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (word.chars().noneMatch(Character::isISOControl)) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    StringBuilder escaped = new StringBuilder("$'");
    for (char each : word.toCharArray()) {
      if (Character.isISOControl(each)) {
        escaped.append("\\u%04x".formatted((int) each));
      } else {
        escaped.append(each == '\'' || each == '\\' ? "\\" + each : String.valueOf(each));
      }
    }
    return escaped.append('\'').toString();
  }
}
