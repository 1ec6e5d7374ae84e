package io.millrace.simulation.audit.quota;

import io.millrace.simulation.audit.InvariantBroken;

/// A client with a quota gets its rate and no more: at any time what was served is within the rate
/// since the beginning, plus what may be used at once.
public final class QuotaHeld {

  /// The window over which nodes measure, with Kafka's defaults.
  private static final long WINDOW_SECONDS = 11;

  private static final double NANOS_PER_SECOND = 1e9;

  private QuotaHeld() {}

  /// @param what was limited, such as `bytes produced`
  /// @param rate a second
  /// @param nanos since the first byte
  /// @param inFlight the most that can be on its way when the client is told to wait
  public static void check(String what, long bytes, long rate, long nanos, long inFlight) {
    double allowed = rate * (nanos / NANOS_PER_SECOND + WINDOW_SECONDS) + inFlight;
    if (bytes > allowed) {
      throw new InvariantBroken(
          QuotaHeld.class,
          String.format(
              "%d %s in %.1f s, with a quota of %d a second",
              bytes, what, nanos / NANOS_PER_SECOND, rate));
    }
  }
}
