package io.millrace.simulation.client.producer;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ClusterClient;
import org.apache.kafka.common.TopicPartition;

/// A broker accepts the next batch of an idempotent producer, and stores its batches in the order
/// of their sequences, unless a recorded fault or command explains why it has lost the producer's
/// state.
final class SequencesContinue {
  private SequencesContinue() {}

  /// @param lastOffset of the producer's last batch before the one in question; -1 if unknown
  static void requireExplained(
      ClusterClient producer, TopicPartition partition, long lastOffset, String response) {
    if (!producer.expected().allowsSequenceError(partition, lastOffset)) {
      throw new InvariantBroken(SequencesContinue.class, producer.name() + " is told " + response)
          .at(partition);
    }
  }
}
