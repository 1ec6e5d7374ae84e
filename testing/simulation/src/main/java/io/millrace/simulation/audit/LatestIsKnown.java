package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// KIP-207: the latest offset that a leader tells is not below what was committed before somebody
/// asked. A new leader does not know that yet, and says so instead.
public final class LatestIsKnown {

  private LatestIsKnown() {}

  /// @param known end of what was known to be committed when the request left
  public static void check(String client, TopicPartition partition, long known, long told) {
    if (told < known) {
      throw new InvariantBroken(
              LatestIsKnown.class,
              String.format(
                  "%s is told that %s ends at %d, and %d was committed before it asked",
                  client, partition, told, known - 1))
          .at(partition);
    }
  }
}
