package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// An acknowledged commit is what the next owner finds, or one that was sent later. A commit of an
/// earlier owner is not taken once a later one's was.
final class CommitStays {

  private CommitStays() {}

  /// @param found where a member begins to read
  /// @param floor what was acknowledged when it asked
  /// @param doubtful whether somebody committed just this and was never answered
  static void check(
      String group,
      String member,
      TopicPartition partition,
      long found,
      long floor,
      boolean doubtful) {
    if (found < floor && !doubtful) {
      throw new InvariantBroken(
              CommitStays.class,
              String.format(
                  "%s: %s found %d committed for %s, where %d was acknowledged before",
                  group, member, found, partition, floor))
          .at(partition, found, floor);
    }
  }
}
