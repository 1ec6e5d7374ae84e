package io.millrace.admin.text;

import java.util.ArrayDeque;

/// Adds up how large the program is that a regular expression compiles to, without compiling it:
/// one instruction for each character and class, repetitions written out.
///
/// The syntax is RE2's. Where the expression breaks it, the sum is of no matter, since the compiler
/// refuses it before it writes anything out.
final class PatternCost {

  private final String pattern;
  private final ArrayDeque<Long> groups = new ArrayDeque<>();
  private int at;
  private int depth;

  /// Of the group that is open, without its last item, which a repetition may follow.
  private long sum;

  private long item;

  private PatternCost(String pattern) {
    this.pattern = pattern;
  }

  /// @return the size, or [Long#MAX_VALUE] where groups nest deeper than `maxDepth`
  static long of(String pattern, int maxDepth) {
    PatternCost cost = new PatternCost(pattern);
    while (cost.at < pattern.length()) {
      cost.step();
      if (cost.depth > maxDepth) {
        return Long.MAX_VALUE;
      }
    }
    return cost.total();
  }

  private long total() {
    long total = add(sum, item);
    for (long outer : groups) {
      total = add(total, outer);
    }
    return total;
  }

  private void step() {
    char c = pattern.charAt(at++);
    switch (c) {
      case '(' -> {
        next(0);
        groups.push(sum);
        depth++;
        sum = 0;
      }
      case ')' -> {
        long group = add(sum, item);
        if (!groups.isEmpty()) {
          depth--;
          sum = groups.pop();
        }
        item = add(group, 2);
      }
      case '[' -> {
        skipClass();
        next(1);
      }
      case '\\' -> {
        skipEscape();
        next(1);
      }
      case '{' -> repeat();
      case '*', '+', '?' -> item = add(item, 1);
      default -> next(1);
    }
  }

  private void next(long size) {
    sum = add(sum, item);
    item = size;
  }

  /// `{n}`, `{n,}` or `{n,m}` after an item; anything else is a literal brace.
  private void repeat() {
    int end = pattern.indexOf('}', at);
    long most = 0;
    for (int i = at; i < end; i++) {
      char c = pattern.charAt(i);
      if (c == ',') {
        most = Math.max(most, number(at, i) + 1);
      } else if (c < '0' || c > '9') {
        end = -1;
      }
    }
    if (end <= at) {
      next(1);
      return;
    }
    int comma = pattern.lastIndexOf(',', end);
    most = Math.max(most, number(Math.max(at, comma + 1), end));
    item = multiply(item, Math.max(1, most));
    at = end + 1;
  }

  private long number(int from, int to) {
    long number = 0;
    for (int i = from; i < to; i++) {
      number = add(multiply(number, 10), pattern.charAt(i) - '0');
    }
    return number;
  }

  private void skipClass() {
    if (at < pattern.length() && pattern.charAt(at) == '^') {
      at++;
    }
    boolean first = true;
    while (at < pattern.length() && (first || pattern.charAt(at) != ']')) {
      first = false;
      if (pattern.startsWith("[:", at)) {
        int end = pattern.indexOf(":]", at + 2);
        at = end < 0 ? at + 1 : end + 2;
      } else {
        at += pattern.charAt(at) == '\\' ? 2 : 1;
      }
    }
    at++;
  }

  /// `\Q…\E`, `\x{…}`, `\p{…}`, or one character.
  private void skipEscape() {
    if (at >= pattern.length()) {
      return;
    }
    char escaped = pattern.charAt(at++);
    if (escaped == 'Q') {
      int end = pattern.indexOf("\\E", at);
      int literal = (end < 0 ? pattern.length() : end) - at;
      next(literal);
      at = end < 0 ? pattern.length() : end + 2;
    } else if (at < pattern.length() && pattern.charAt(at) == '{' && "xpP".indexOf(escaped) >= 0) {
      int end = pattern.indexOf('}', at);
      at = end < 0 ? pattern.length() : end + 1;
    }
  }

  private static long add(long a, long b) {
    return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
  }

  private static long multiply(long a, long b) {
    return a > Long.MAX_VALUE / b ? Long.MAX_VALUE : a * b;
  }
}
