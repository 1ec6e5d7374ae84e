package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// KIP-101: a leader that is asked where an epoch ends answers for the largest epoch that is not
/// above it. Its own epoch it knows, and that ends behind everything committed.
public final class EpochEndsAgree {

  private EpochEndsAgree() {}

  /// @param leads the epoch in which the leader leads
  /// @param told the epoch of the answer, −1 for none
  public static void check(TopicPartition partition, int leads, int asked, int told) {
    if (told > asked || (asked == leads && told != leads)) {
      throw new InvariantBroken(
          EpochEndsAgree.class,
          String.format(
              "the leader of %s in epoch %d is asked for the end of epoch %d and tells that of %d",
              partition, leads, asked, told));
    }
  }
}
