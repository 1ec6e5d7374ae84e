package io.millrace.admin.records.search;

import com.google.re2j.Pattern;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.text.ClientPatterns;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/// Compiles the regular expressions of one query. RE2's matching time is proportional to the text
/// length times the program size, so their total size is limited.
final class Regexes {

  private static final int MAX_INSTRUCTIONS = 1_000;

  private int instructions;

  /// @return a test for a match anywhere in a text
  Predicate<String> compile(String expression) throws CallFailure {
    try {
      Pattern pattern = ClientPatterns.compile(expression);
      instructions += pattern.programSize();
      if (instructions > MAX_INSTRUCTIONS) {
        throw CallFailure.badRequest(
            "The regular expressions of a search are limited to about "
                + MAX_INSTRUCTIONS
                + " characters, with repetitions expanded");
      }
      return text -> pattern.matcher(text).find();
    } catch (InvalidRegularExpression e) {
      throw CallFailure.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
