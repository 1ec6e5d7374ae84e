package io.millrace.admin.records.search;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// Compares fields with a wanted value: as numbers where both are, else as text.
record Comparison(Operator operator, String wanted, @Nullable BigDecimal number) {

  /// A longer number is compared as text: it could take minutes to reckon with.
  private static final int MOST_DIGITS = 40;

  enum Operator {
    EQUAL,
    NOT_EQUAL,
    GREATER,
    LESS,
    AT_LEAST,
    AT_MOST
  }

  Comparison(Operator operator, String wanted) {
    this(operator, wanted, number(withoutSeparators(wanted)));
  }

  /// Removes thousands separators from a number as the console displays it: `5,531`.
  static String withoutSeparators(String text) {
    return text.matches("-?[1-9]\\d{0,2}(,\\d{3}){1,12}(\\.\\d+)?") ? text.replace(",", "") : text;
  }

  boolean holds(String text) {
    BigDecimal other = number == null ? null : number(text);
    if (number != null
        && other == null
        && operator != Operator.EQUAL
        && operator != Operator.NOT_EQUAL) {
      return false;
    }
    int order = number == null || other == null ? text.compareTo(wanted) : other.compareTo(number);
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case AT_LEAST -> order >= 0;
      case AT_MOST -> order <= 0;
    };
  }

  private static @Nullable BigDecimal number(String text) {
    if (text.isEmpty() || text.length() > MOST_DIGITS || text.charAt(0) > '9') {
      return null;
    }
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException _) {
      return null;
    }
  }
}
