package io.millrace.metadata.config;

import io.millrace.log.config.OwnProperties;
import java.util.Map;

/// How long a restarted broker serves before leaderships return to it without need. Its name may
/// have a new address, or a load balancer may not forward to it yet. The broker cannot test that,
/// because only its clients' view counts.
public final class LeaderReturnDelay {
  public static final String KEY = "leader.return.delay.ms";

  /// Java caches an address for 30 s, and so may a name server in front of it.
  public static final int DEFAULT_MS = 60_000;

  private LeaderReturnDelay() {}

  public static long nanos(Map<String, ?> properties) {
    return OwnProperties.number(properties, KEY, DEFAULT_MS, 0) * 1_000_000;
  }
}
