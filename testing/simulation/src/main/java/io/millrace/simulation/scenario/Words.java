package io.millrace.simulation.scenario;

import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// How constants are written in options, stories and tables: `cut-one-way` for `CUT_ONE_WAY`.
public final class Words {

  private static final String ALL = "all";
  private static final String NONE = "none";

  private Words() {}

  /// @param constant one of an enum, or its name
  public static String of(Object constant) {
    return constant.toString().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// All constants of an enum, in their order.
  public static <E extends Enum<E>> List<String> all(Class<E> type) {
    return Arrays.stream(type.getEnumConstants()).map(Words::of).toList();
  }

  /// With commas; `none` for nothing.
  static String list(Collection<?> values) {
    return values.isEmpty()
        ? NONE
        : values.stream().map(Words::of).collect(Collectors.joining(","));
  }

  /// @throws IllegalArgumentException with a message for people
  public static <E extends Enum<E>> E one(Class<E> type, String word) {
    try {
      return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + word + "' is none of " + String.join(", ", all(type)), e);
    }
  }

  /// Reads what [#list] writes, and `all`.
  ///
  /// @throws IllegalArgumentException with a message for people
  static <E extends Enum<E>> Set<E> some(Class<E> type, String words) {
    if (words.equals(ALL)) {
      return EnumSet.allOf(type);
    }
    EnumSet<E> some = EnumSet.noneOf(type);
    if (!words.equals(NONE)) {
      for (String word : words.split(",", -1)) {
        some.add(one(type, word));
      }
    }
    return some;
  }

  /// @throws IllegalArgumentException with a message for people
  public static int number(String key, String word, int least, int most) {
    try {
      int number = Integer.parseInt(word);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Said below.
    }
    throw new IllegalArgumentException(
        key + ": '" + word + "' is no number from " + least + " to " + most);
  }
}
