package io.millrace.console.report;

/// Reads the words of a report's line in order. A number makes no garbage: a report may have a line
/// for each of 10,000 topics, and collections pause the broker's clients.
final class Words {

  private final String line;
  private int from;

  Words(String line) {
    this.line = line;
  }

  String text() {
    int start = from;
    return line.substring(start, advance());
  }

  long number() {
    int start = from;
    return Long.parseLong(line, start, advance(), 10);
  }

  int smallNumber() {
    return Math.toIntExact(number());
  }

  /// @return the end of the word
  private int advance() {
    int space = line.indexOf(' ', from);
    int end = space < 0 ? line.length() : space;
    from = end + 1;
    return end;
  }
}
