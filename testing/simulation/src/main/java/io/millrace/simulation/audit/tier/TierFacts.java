package io.millrace.simulation.audit.tier;

/// What the run knows of its nodes, for judging what a client is told.
public interface TierFacts {
  /// Of the topic that has the name now.
  History history(TieredTopic topic);

  /// Whether the store has a fault, and nothing else has kept the broker from serving the offset
  /// from its disk for so long.
  boolean onlyStoreIsFoul(int broker, TieredTopic topic, long offset, long forNanos);

  /// Whether a consumer may be sent what has a wrong checksum.
  boolean mayBeCorrupt();

  /// How far the nodes' wall clocks were apart at most.
  long clocksApartMs();
}
