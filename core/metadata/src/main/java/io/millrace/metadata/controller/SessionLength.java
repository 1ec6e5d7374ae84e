package io.millrace.metadata.controller;

import java.util.Set;

/// The length of a broker's session, as a pure function of [Facts]. The first row that applies
/// counts. *Shortest* is `broker.session.timeout.ms`, and *longest* is Kafka's default of 9 s.
///
/// | facts | length |
/// |---|---|
/// | the configuration sets the timeout | shortest |
/// | any [Reason] | longest |
/// | no heartbeat since the election, and an unknown link | longest |
/// | the same, and a round trip of up to 250 ms | shortest |
/// | the same, and a slower link | shortest, plus eight round trips |
/// | fewer than five heartbeats, since a new process is often short of time | longest |
/// | otherwise | the time that a gap between heartbeats hardly ever exceeds |
///
/// The result is always between the shortest and the longest. A session starts at the last
/// heartbeat, or else at the controller's election, less [#inheritedNanos].
///
/// @param fixed whether the configuration sets the timeout
record SessionLength(long shortestNanos, boolean fixed) {
  static final long LONGEST_NANOS = 9_000_000_000L;

  private static final int MIN_HEARTBEATS = 5;
  private static final long QUICK_LINK_NANOS = 250_000_000L;

  /// Learning of the election, connecting and ApiVersions take a round trip each, on two
  /// connections.
  private static final int FIRST_ROUND_TRIPS = 8;

  /// Why an early fencing could end worse than Kafka's wait.
  enum Reason {
    /// It may run Apache Kafka, which has no lease, and sends heartbeats only every 2 s.
    KAFKA_BROKER,
    /// See [PlainWrites].
    PLAIN_WRITES,
    /// Without it, a partition would commit records that one more failure can destroy, or elect a
    /// replica outside its ISR. Or none of its partitions has another replica.
    NEEDED_REPLICA,
    /// See [QueueDelays].
    SLOW_CONTROLLER
  }

  /// @param heartbeats since the controller's election
  /// @param gapNanos smoothed, plus four times its variation
  /// @param linkNanos the usual round trip to the broker's node; negative if unknown
  record Facts(Set<Reason> reasons, long heartbeats, long gapNanos, long linkNanos) {}

  long nanos(Facts facts) {
    if (fixed) {
      return shortestNanos;
    }
    long wanted;
    if (!facts.reasons.isEmpty()) {
      wanted = LONGEST_NANOS;
    } else if (facts.heartbeats > 0) {
      wanted = facts.heartbeats < MIN_HEARTBEATS ? LONGEST_NANOS : facts.gapNanos;
    } else if (isQuick(facts.linkNanos)) {
      wanted = shortestNanos;
    } else {
      wanted =
          facts.linkNanos < 0 ? LONGEST_NANOS : shortestNanos + FIRST_ROUND_TRIPS * facts.linkNanos;
    }
    return Math.max(shortestNanos, Math.min(wanted, LONGEST_NANOS));
  }

  /// How much of the former controller's silence counts against the broker in its process, so that
  /// two timeouts do not add up. A tenth of the shortest session remains, in which a live broker
  /// can reach its new controller.
  long inheritedNanos(Facts facts, long silentNanos) {
    boolean inherits =
        !facts.reasons.contains(Reason.KAFKA_BROKER)
            && (fixed ? !facts.reasons.contains(Reason.PLAIN_WRITES) : isQuick(facts.linkNanos));
    return inherits ? Math.min(silentNanos, shortestNanos - shortestNanos / 10) : 0;
  }

  private static boolean isQuick(long linkNanos) {
    return linkNanos >= 0 && linkNanos <= QUICK_LINK_NANOS;
  }
}
