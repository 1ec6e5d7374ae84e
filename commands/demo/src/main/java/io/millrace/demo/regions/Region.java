package io.millrace.demo.regions;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// A region of the demo. Each has its own topics, which its standby mirrors.
enum Region {
  EU(120),
  US(80),
  UK(30);

  private final int roundTripToStandbyMs;

  Region(int roundTripToStandbyMs) {
    this.roundTripToStandbyMs = roundTripToStandbyMs;
  }

  Region standby() {
    return switch (this) {
      case EU -> US;
      case US -> UK;
      case UK -> EU;
    };
  }

  /// Also the name of its remote, and of the link that mirrors its topics.
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  List<String> topics() {
    return List.of(id() + ".orders", id() + ".payments");
  }

  static Duration roundTrip(String from, String to) {
    Region one = valueOf(from.toUpperCase(Locale.ROOT));
    Region other = valueOf(to.toUpperCase(Locale.ROOT));
    return Duration.ofMillis((one.standby() == other ? one : other).roundTripToStandbyMs);
  }
}
