package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// The end that a leader reports, as the latest offset or as the high watermark of a fetch, is not
/// below what was committed before the request was sent. That includes a leader that has just been
/// elected (KIP-207) or started.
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
