package io.millrace.metadata.config;

import java.util.List;

/// The retry back-off of the records that `consume --exec` releases, in a share group without one.
///
/// The leader applies it, because a share consumer that held a record would get no others. Kafka's
/// client can request it only by its client id.
public final class ShellBackoff {
  public static final String CLIENT_ID = "millrace-exec";

  private static final List<Long> WAITS_MS = List.of(2_000L, 20_000L, 120_000L, 600_000L);

  private ShellBackoff() {}

  /// The wait after this number of failed deliveries.
  public static long waitMs(int deliveries) {
    return WAITS_MS.get(Math.clamp(deliveries - 1L, 0, WAITS_MS.size() - 1));
  }
}
