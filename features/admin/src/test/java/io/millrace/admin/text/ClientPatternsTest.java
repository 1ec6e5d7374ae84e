package io.millrace.admin.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.Pattern;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which regular expressions of clients are compiled at all.
class ClientPatternsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "orders-.*",
        "(?i)orders-(eu|us|apac)\\.v[0-9]{1,3}",
        "[a-zA-Z0-9._-]{1,249}",
        "\\d{4}-\\d{2}-\\d{2}(T\\d{2}:\\d{2}:\\d{2})?",
        "\\Qa{1000}\\E{3}",
        "\\x{10FFFF}|\\p{Greek}+",
        "{a}[{9999}](b{,2})",
        "[]{9999}]x",
        "[[:alpha:]{9999}]"
      })
  void whatUsersWriteIsCompiled(String pattern) {
    assertThat(ClientPatterns.compile(pattern).pattern()).isEqualTo(pattern);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{1000}){1000}){1000}",
        "((a{100}[)]){100}){100}",
        "((a{100}[]()]){100}){100}",
        "((a{100}\\)){100}){100}",
        "(((((a{0,99}){99,}){99}){99}){99}){99}",
        "(((x{999})*){999})?",
        "((\\Q(\\Ea{999})*)+{999}",
        "a{99999999999999999999999}"
      })
  void repetitionsOfRepetitionsAreNot(String pattern) {
    assertThatThrownBy(() -> ClientPatterns.compile(pattern))
        .isInstanceOf(InvalidRegularExpression.class);
  }

  @Test
  void lengthIsBoundedWithRepetitionsWrittenOut() {
    int most = ClientPatterns.MOST_CHARACTERS;
    ClientPatterns.compile("a".repeat(most));
    ClientPatterns.compile("(" + "a".repeat(998) + "){5}");
    assertThatThrownBy(() -> ClientPatterns.compile("a".repeat(most + 1)))
        .isInstanceOf(InvalidRegularExpression.class);
    assertThatThrownBy(() -> ClientPatterns.compile("(" + "a".repeat(999) + "){5}"))
        .isInstanceOf(InvalidRegularExpression.class);
  }

  @Test
  void nestingIsBounded() {
    int most = ClientPatterns.MOST_NESTED;
    ClientPatterns.compile("(".repeat(most) + "a" + ")".repeat(most));
    assertThatThrownBy(
            () -> ClientPatterns.compile("(".repeat(most + 1) + "a" + ")".repeat(most + 1)))
        .isInstanceOf(InvalidRegularExpression.class);
    assertThatThrownBy(() -> ClientPatterns.compile("(".repeat(16_000) + ")".repeat(16_000)))
        .isInstanceOf(InvalidRegularExpression.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "a{2", "[", "\\", "[a", "[[:", "\\Q", "\\x{", "a)", "?", "{", "\\p"})
  void whatIsBrokenIsRefusedAsRe2RefusesIt(String pattern) {
    boolean valid = true;
    try {
      Pattern.compile(pattern);
    } catch (com.google.re2j.PatternSyntaxException _) {
      valid = false;
    }
    if (valid) {
      ClientPatterns.compile(pattern);
    } else {
      assertThatThrownBy(() -> ClientPatterns.compile(pattern))
          .isInstanceOf(InvalidRegularExpression.class);
    }
  }

  @Test
  void aSearchEndsWhenItHasTakenTooLong() {
    PatternSearch search = new PatternSearch("a".repeat(5_000));
    String text = "b".repeat(19_999);
    for (long steps = 0; steps < PatternSearch.MOST_STEPS; steps += 100_000_000) {
      assertThat(search.matches(text)).isFalse();
    }
    assertThatThrownBy(() -> search.matches("")).isInstanceOf(InvalidRegularExpression.class);
  }

  @ParameterizedTest
  @CsvSource({"abc, 3", "a{3}b, 4", "(ab){10}, 40", "a|b, 3", "[a-z]{7}, 7", "'a{2,5}', 5"})
  void repetitionsAreCountedAsOftenAsTheyStandInTheProgram(String pattern, long size) {
    assertThat(PatternCost.of(pattern, 10)).isEqualTo(size);
  }
}
