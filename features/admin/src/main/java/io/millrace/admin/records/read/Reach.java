package io.millrace.admin.records.read;

/// How much of a record is loaded.
///
/// @param valueBytes of the value; the key gets as much
/// @param headerBytes of all headers together
/// @param headers how many
public record Reach(int valueBytes, int headerBytes, int headers) {

  /// Enough to search, and to show a line.
  public static final Reach SEARCH = new Reach(1 << 20, 1 << 16, 1_000);

  /// As much as `millrace log dump` prints.
  public static final Reach WHOLE = new Reach(32 << 20, 32 << 20, 100_000);

  /// To see where a record came from.
  public static final Reach HEADERS = new Reach(0, 1 << 16, 1_000);
}
