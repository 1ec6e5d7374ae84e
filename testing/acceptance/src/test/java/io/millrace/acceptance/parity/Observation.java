package io.millrace.acceptance.parity;

import java.util.List;

/// A line that a client prints: `TIME CLIENT KIND DETAIL`.
///
/// @param timeMs since 1970
/// @param client the name of a producer or group, or [Operator#NAME]
record Observation(long timeMs, String client, Kind kind, String detail) {

  enum Kind {
    /// The application passes this value to its client.
    SENT,
    /// The value was acknowledged, or its transaction was committed.
    ACKED,
    /// The value's transaction was aborted on purpose.
    ABORTED,
    /// The client gave up this value. It may be stored or not.
    FAILED,
    /// A consumer received `TOPIC PARTITION OFFSET VALUE`.
    READ,
    /// An error with this message reached the application.
    ERROR,
    /// A producer has closed its client for the last time.
    DONE
  }

  /// Parses all complete lines.
  static List<Observation> parse(String output) {
    return output
        .substring(0, output.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> line.split(" ", 4))
        .map(it -> new Observation(Long.parseLong(it[0]), it[1], Kind.valueOf(it[2]), it[3]))
        .toList();
  }

  @Override
  public String toString() {
    return timeMs + " " + client + " " + kind + " " + detail.replace('\n', ' ');
  }
}
