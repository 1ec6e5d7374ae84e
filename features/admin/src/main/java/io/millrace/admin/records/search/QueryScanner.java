package io.millrace.admin.records.search;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The lexical part of a search query. An unclosed quote extends to the end of the query, because
/// searches run while the user types.
final class QueryScanner {

  private final String text;
  private int position;
  private int depth;

  QueryScanner(String text) {
    this.text = text;
  }

  /// @return whether anything follows
  boolean skipBlanks() {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
    return position < text.length();
  }

  boolean skip(String prefix) {
    boolean found = text.startsWith(prefix, position);
    position += found ? prefix.length() : 0;
    return found;
  }

  /// Consumes a match at the current position, if there is one.
  @Nullable Matcher match(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    position = matcher.end();
    return matcher;
  }

  boolean openGroup() {
    boolean found = skip("(");
    depth += found ? 1 : 0;
    return found;
  }

  boolean closeGroup() {
    boolean found = depth > 0 && skip(")");
    depth -= found ? 1 : 0;
    return found;
  }

  /// A [#value] that is compared as a whole, which may also be in single quotes, as in SQL.
  String operand() {
    int close = closing('\'');
    if (close < 0 || close == text.length() || !endsTerm(close + 1)) {
      return value();
    }
    String quoted = text.substring(position + 1, close).replaceAll("\\\\(['\\\\])", "$1");
    position = close + 1;
    return quoted;
  }

  /// A quoted string, or the text up to the next blank or the end of the group.
  String value() {
    int close = closing('"');
    // In pasted JSON such as `"id":5`, the quotes belong to the text.
    if (close >= 0 && endsTerm(close + 1)) {
      String quoted = text.substring(position + 1, close).replaceAll("\\\\([\"\\\\])", "$1");
      position = Math.min(text.length(), close + 1);
      return quoted;
    }
    int start = position;
    for (int open = 0; !endsWord(position) && (open > 0 || !endsTerm(position)); position++) {
      open += text.charAt(position) == '(' ? 1 : text.charAt(position) == ')' ? -1 : 0;
    }
    return text.substring(start, position);
  }

  /// Consumes `/expression/` or `/expression/i`, if that is the whole term.
  @Nullable String regex() {
    int close = closing('/');
    boolean ignoreCase = text.startsWith("i", close + 1);
    int end = close + (ignoreCase ? 2 : 1);
    if (close <= position + 1 || close == text.length() || !endsTerm(end)) {
      return null;
    }
    String expression = text.substring(position + 1, close);
    position = end;
    return ignoreCase ? "(?i)" + expression : expression;
  }

  /// The index of the closing delimiter, or the end of the text; -1 without an opening delimiter.
  private int closing(char delimiter) {
    if (position == text.length() || text.charAt(position) != delimiter) {
      return -1;
    }
    int index = position + 1;
    while (index < text.length() && text.charAt(index) != delimiter) {
      index += text.charAt(index) == '\\' ? 2 : 1;
    }
    return Math.min(index, text.length());
  }

  private boolean endsWord(int index) {
    return index >= text.length() || Character.isWhitespace(text.charAt(index));
  }

  private boolean endsTerm(int index) {
    return endsWord(index) || (depth > 0 && text.charAt(index) == ')');
  }
}
