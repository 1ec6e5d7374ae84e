package io.millrace.directories.scrub;

import static io.millrace.log.config.OwnProperties.number;

import java.util.Map;

/// How the scrub goes: properties that Kafka does not have.
///
/// @param intervalMs from the beginning of one pass over all logs to the next; 0 for none
/// @param bytesPerSecond the node's limit; 0 lets each directory read as fast as the interval
///   requires
public record ScrubSettings(long intervalMs, long bytesPerSecond) {

  public static final String INTERVAL = "log.scrub.interval.ms";
  public static final String RATE = "log.scrub.bytes.per.second";

  /// A week, as for other stores of that kind: the odds are that no second replica is corrupted
  /// meanwhile.
  public static final ScrubSettings DEFAULTS = new ScrubSettings(7 * 86_400_000L, 0);

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static ScrubSettings of(Map<String, ?> properties) {
    return new ScrubSettings(
        number(properties, INTERVAL, DEFAULTS.intervalMs, 0),
        number(properties, RATE, DEFAULTS.bytesPerSecond, 1_024));
  }
}
