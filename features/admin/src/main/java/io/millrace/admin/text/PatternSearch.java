package io.millrace.admin.text;

import com.google.re2j.Pattern;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/// One search with a client's regular expression. A match takes at most as many steps as the
/// pattern's program and the text have together, multiplied; the search ends when it has used up
/// its share. Belongs to the worker that searches.
public final class PatternSearch {

  /// Some seconds of one core.
  static final long MOST_STEPS = 1_000_000_000;

  private final Pattern pattern;
  private final long programSize;
  private long stepsLeft = MOST_STEPS;

  /// @throws InvalidRegularExpression where the expression costs too much, or is none
  public PatternSearch(String expression) {
    pattern = ClientPatterns.compile(expression);
    programSize = PatternCost.of(expression, ClientPatterns.MOST_NESTED);
  }

  /// Whether all of `text` matches.
  ///
  /// @throws InvalidRegularExpression where the search has taken too long
  public boolean matches(String text) {
    stepsLeft -= programSize * (text.length() + 1L);
    if (stepsLeft < 0) {
      throw new InvalidRegularExpression(
          "The regular expression takes too long to evaluate. Simplify it.");
    }
    return pattern.matches(text);
  }
}
