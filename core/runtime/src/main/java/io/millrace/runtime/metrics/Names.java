package io.millrace.runtime.metrics;

import org.jspecify.annotations.Nullable;

/// Whose names Kafka's figures get. Both spell what Kafka registers with JMX, and differ in a few
/// rules; a scraper asks for one of them, so that nobody stores a figure twice.
public enum Names {

  /// Those of Strimzi's configuration of the JMX exporter: `bytesin_total`, `avgidle_percent`.
  STRIMZI,

  /// Those of Confluent's, which Grafana's mixin for Kafka knows, too: `bytesinpersec`,
  /// `avgidlepercent`.
  CONFLUENT;

  /// Parses the `names` parameter of a scrape. Returns null for an unknown scheme.
  public static @Nullable Names of(@Nullable String parameter) {
    return switch (parameter == null ? "strimzi" : parameter) {
      case "strimzi" -> STRIMZI;
      case "confluent" -> CONFLUENT;
      default -> null;
    };
  }

  /// What a counter is called that Kafka registers as `…PerSec`.
  public String meter(String base) {
    return base + (this == STRIMZI ? "_total" : "persec");
  }
}
