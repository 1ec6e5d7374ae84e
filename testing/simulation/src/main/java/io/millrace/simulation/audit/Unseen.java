package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// Jepsen's *unseen*: nobody begins behind what the group has read, and when all is quiet it has
/// read and committed everything that is stored.
final class Unseen {

  private Unseen() {}

  /// @param found where a member begins to read
  /// @param seen the group has read everything below
  static void check(String group, String member, TopicPartition partition, long found, long seen) {
    if (found > seen) {
      throw new InvariantBroken(
              Unseen.class,
              String.format(
                  "%s: %s begins %s at %d, but the group has read up to %d only",
                  group, member, partition, found, seen))
          .at(partition, found, seen);
    }
  }

  /// At rest.
  static InvariantBroken atRest(
      String group, TopicPartition partition, long end, long seen, long committed) {
    return new InvariantBroken(
            Unseen.class,
            String.format(
                "%s: %s ends at %d, the group has read to %d and committed %d",
                group, partition, end, seen, committed))
        .at(partition, end, seen, committed);
  }
}
