package io.millrace.admin.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/// Every regular expression that a client sends comes through here before it is compiled, by us or
/// by Kafka's classes.
///
/// RE2 matches in linear time, but compiles what it is told to: groups that nest too deep end the
/// stack, and `((a{1000}){1000}){1000}` is a program of a billion instructions.
public final class ClientPatterns {

  /// Characters of a pattern with its repetitions written out.
  public static final int MOST_CHARACTERS = 5_000;

  public static final int MOST_NESTED = 100;

  private ClientPatterns() {}

  /// @throws InvalidRegularExpression where compiling or matching it would cost too much
  public static void check(String pattern) {
    if (pattern.length() > MOST_CHARACTERS
        || PatternCost.of(pattern, MOST_NESTED) > MOST_CHARACTERS) {
      throw new InvalidRegularExpression(
          "The regular expression `"
              + pattern.substring(0, Math.min(100, pattern.length()))
              + "` is too large: with its repetitions written out it may have "
              + MOST_CHARACTERS
              + " characters, and its groups may nest "
              + MOST_NESTED
              + " deep.");
    }
  }

  /// @throws InvalidRegularExpression where it costs too much, or is none
  public static Pattern compile(String pattern) {
    check(pattern);
    try {
      return Pattern.compile(pattern);
    } catch (PatternSyntaxException e) {
      throw new InvalidRegularExpression(
          "`" + pattern + "` is not a valid regular expression: " + e.getMessage() + ".");
    }
  }
}
