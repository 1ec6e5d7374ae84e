package io.millrace.console.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.records.search.Comparison.Operator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads what people type: words, `key:X`, `p:N`, `o:N`, `h:NAME=VALUE`, `FIELD=X`, `FIELD>X`.
///
/// Quotes hold words together, and keep what is in them from being read as anything else. A quote
/// that is still open goes on to the end, since a search runs while people type.
public final class QueryParser {

  private static final int MOST_TEXT = 4_000;
  private static final int MOST_CONDITIONS = 50;

  private final String text;
  private int at;

  private final Set<Integer> partitions = new HashSet<>();
  private final List<Condition> conditions = new ArrayList<>();
  private long firstOffset;
  private long lastOffset = Long.MAX_VALUE;
  private @Nullable String key;

  private QueryParser(String text) {
    this.text = text;
  }

  /// @throws CallFailure naming what cannot be meant
  public static Query parse(@Nullable String text) throws CallFailure {
    return new QueryParser(text == null ? "" : text).parse();
  }

  private Query parse() throws CallFailure {
    if (text.length() > MOST_TEXT) {
      throw CallFailure.badRequest("A search has at most " + MOST_TEXT + " characters");
    }
    while (skipBlanks()) {
      if (conditions.size() == MOST_CONDITIONS) {
        throw CallFailure.badRequest("A search has at most " + MOST_CONDITIONS + " conditions");
      }
      term();
    }
    return new Query(partitions, firstOffset, lastOffset, key, conditions);
  }

  private boolean skipBlanks() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length();
  }

  private void term() throws CallFailure {
    if (text.charAt(at) == '"') {
      conditions.add(new Condition.Word(new Needle(value())));
    } else if (skip("key:")) {
      key = value();
      conditions.add(new Condition.Key(key));
    } else if (skip("p:")) {
      partitions.add((int) number("p:", value(), Integer.MAX_VALUE));
    } else if (skip("o:")) {
      offsets(value());
    } else if (skip("h:")) {
      header();
    } else {
      fieldOrWord();
    }
  }

  private boolean skip(String prefix) {
    if (!text.startsWith(prefix, at)) {
      return false;
    }
    at += prefix.length();
    return true;
  }

  private void offsets(String range) throws CallFailure {
    int dash = range.indexOf('-');
    long from = number("o:", dash < 0 ? range : range.substring(0, dash), Long.MAX_VALUE - 1);
    long to = dash < 0 ? from : number("o:", range.substring(dash + 1), Long.MAX_VALUE - 1);
    firstOffset = Math.max(firstOffset, from);
    lastOffset = Math.min(lastOffset, to);
  }

  private static long number(String prefix, String digits, long most) throws CallFailure {
    if (digits.matches("\\d{1,18}")) {
      long number = Long.parseLong(digits);
      if (number <= most) {
        return number;
      }
    }
    throw CallFailure.badRequest(
        prefix.equals("p:")
            ? "p: takes the number of a partition, such as p:3"
            : "o: takes an offset, such as o:5396, or a range, such as o:100-200");
  }

  private void header() {
    int end = wordEnd();
    int equals = text.indexOf('=', at);
    if (equals < 0 || equals >= end) {
      conditions.add(new Condition.Header(value(), null));
      return;
    }
    String name = text.substring(at, equals);
    at = equals + 1;
    conditions.add(new Condition.Header(name, value()));
  }

  private void fieldOrWord() {
    int end = wordEnd();
    for (int i = at + 1; i < end; i++) {
      char each = text.charAt(i);
      if (each == '=' || each == '<' || each == '>' || (each == '!' && isEquals(i + 1))) {
        boolean orEqual = each != '=' && isEquals(i + 1);
        String path = text.substring(at, i);
        at = i + (orEqual ? 2 : 1);
        conditions.add(new Condition.Field(path, new Comparison(operator(each, orEqual), value())));
        return;
      }
      if (!isInPath(each)) {
        break;
      }
    }
    conditions.add(new Condition.Word(new Needle(text.substring(at, end))));
    at = end;
  }

  /// JSON that is pasted is text, whatever it holds.
  private static boolean isInPath(char each) {
    return Character.isLetterOrDigit(each) || "._-@$/".indexOf(each) >= 0;
  }

  private boolean isEquals(int index) {
    return index < text.length() && text.charAt(index) == '=';
  }

  private static Operator operator(char first, boolean orEqual) {
    return switch (first) {
      case '>' -> orEqual ? Operator.AT_LEAST : Operator.GREATER;
      case '<' -> orEqual ? Operator.AT_MOST : Operator.LESS;
      case '!' -> Operator.NOT_EQUAL;
      default -> Operator.EQUAL;
    };
  }

  private int wordEnd() {
    int end = at;
    while (end < text.length() && !Character.isWhitespace(text.charAt(end))) {
      end++;
    }
    return end;
  }

  /// Up to the next blank, or what is in quotes where it begins with one.
  private String value() {
    if (at < text.length() && text.charAt(at) == '"') {
      String quoted = quoted();
      if (quoted != null) {
        return quoted;
      }
    }
    int end = wordEnd();
    String value = text.substring(at, end);
    at = end;
    return value;
  }

  /// Null where the second quote is no end: `"id":5` was pasted.
  private @Nullable String quoted() {
    StringBuilder value = new StringBuilder();
    int i = at + 1;
    for (; i < text.length() && text.charAt(i) != '"'; i++) {
      boolean escapes =
          text.charAt(i) == '\\'
              && i + 1 < text.length()
              && "\"\\".indexOf(text.charAt(i + 1)) >= 0;
      value.append(text.charAt(escapes ? ++i : i));
    }
    boolean ends = i + 1 >= text.length() || Character.isWhitespace(text.charAt(i + 1));
    if (!ends) {
      return null;
    }
    at = Math.min(text.length(), i + 1);
    return value.toString();
  }
}
