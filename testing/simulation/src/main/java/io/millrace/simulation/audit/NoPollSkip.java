package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// Jepsen's *poll skip*: a reader gets offsets without gaps.
public final class NoPollSkip {

  private NoPollSkip() {}

  /// @param next the offset behind the last one that it got, or where it was sent to
  public static void check(String reader, TopicPartition partition, long next, long offset) {
    if (offset > next) {
      throw new InvariantBroken(
              NoPollSkip.class,
              String.format(
                  "%s got offset %d of %s where %d is next", reader, offset, partition, next))
          .at(partition, next, offset);
    }
  }
}
