package io.millrace.console.report;

/// Reads the words of a report in order. Numbers and lines make no garbage: a report may have a
/// line for each of 10,000 topics, and collections pause the broker's clients.
final class Words {

  private final String text;
  private int from;
  private int lineEnd = -1;

  Words(String text) {
    this.text = text;
    nextLine();
  }

  boolean hasNextLine() {
    return lineEnd < text.length();
  }

  /// Skips the words that a later version has added to this line.
  Words nextLine() {
    from = lineEnd + 1;
    int found = text.indexOf('\n', from);
    lineEnd = found < 0 ? text.length() : found;
    return this;
  }

  String text() {
    int start = from;
    return text.substring(start, advance());
  }

  long number() {
    int start = from;
    return Long.parseLong(text, start, advance(), 10);
  }

  int smallNumber() {
    return Math.toIntExact(number());
  }

  /// @return the end of the word
  private int advance() {
    int space = text.indexOf(' ', from, lineEnd);
    int end = space < 0 ? lineEnd : space;
    from = end + 1;
    return end;
  }
}
