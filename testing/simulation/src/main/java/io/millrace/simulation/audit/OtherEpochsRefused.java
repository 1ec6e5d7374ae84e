package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Who asks a leader in another epoch than its own is refused (KIP-320): one of the two knows an
/// old leader, and may take what diverges for what it has read.
public final class OtherEpochsRefused {

  private OtherEpochsRefused() {}

  /// @param leads an epoch that the node has answered in, on the same connection before
  /// @param asked one that is older, or that there was never
  public static void check(TopicPartition partition, int leads, int asked, Errors answer) {
    boolean refused =
        switch (answer) {
          case FENCED_LEADER_EPOCH -> asked < leads;
          case UNKNOWN_LEADER_EPOCH -> asked > leads;
          // The partition is not here any more, or cannot be used.
          case NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, KAFKA_STORAGE_ERROR -> true;
          default -> false;
        };
    if (!refused) {
      throw new InvariantBroken(
          OtherEpochsRefused.class,
          String.format(
              "who leads %s in epoch %d answers %s in epoch %d", partition, leads, answer, asked));
    }
  }
}
