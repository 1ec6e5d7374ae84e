package io.millrace.simulation.client;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// The errors that end a client, and not the run, because a recorded fault or command explains
/// them.
public interface ExpectedErrors {
  ExpectedErrors NONE = new ExpectedErrors() {};

  /// OUT_OF_ORDER_SEQUENCE_NUMBER or UNKNOWN_PRODUCER_ID.
  ///
  /// @param lastOffset of the producer's last batch before the rejected one; -1 if unknown
  default boolean allowsSequenceError(TopicPartition partition, long lastOffset) {
    return false;
  }

  /// Any other error that is not retriable.
  default boolean allowsRefusal(Errors error) {
    return false;
  }

  /// Whether a producer's epoch or transaction may have ended or returned without its doing.
  default boolean allowsResetTransactions() {
    return false;
  }
}
