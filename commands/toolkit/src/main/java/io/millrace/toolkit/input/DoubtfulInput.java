package io.millrace.toolkit.input;

/// A place in the input that cannot be a record, or can hardly be meant as one.
public final class DoubtfulInput extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final long line;
  private final String remedy;
  private final boolean last;

  private DoubtfulInput(long line, String message, String remedy, boolean last) {
    super(message, null, false, false);
    this.line = line;
    this.remedy = remedy;
    this.last = last;
  }

  /// One record is doubtful; the next one can be read.
  public static DoubtfulInput at(long line, String message, String remedy) {
    return new DoubtfulInput(line, message, remedy, false);
  }

  /// Nothing can be read from here on.
  public static DoubtfulInput from(long line, String message, String remedy) {
    return new DoubtfulInput(line, message, remedy, true);
  }

  public long line() {
    return line;
  }

  public String message() {
    return String.valueOf(getMessage());
  }

  public String remedy() {
    return remedy;
  }

  public boolean isLast() {
    return last;
  }
}
