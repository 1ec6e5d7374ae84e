package io.millrace.admin.text;

/// Text from a user that cannot be parsed. The command line exits with status 2, the console
/// responds with status 400.
public final class InvalidInput extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String remedy;

  public InvalidInput(String message, String remedy) {
    super(message);
    this.remedy = remedy;
  }

  public String remedy() {
    return remedy;
  }
}
