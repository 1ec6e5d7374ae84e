package io.millrace.coordination.transaction;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionState;

/// A transactional id as people see it.
///
/// @param startMs −1 where no transaction has begun
public record TransactionView(
    Errors error,
    String transactionalId,
    TransactionState state,
    long producerId,
    short producerEpoch,
    int timeoutMs,
    long startMs,
    Set<TopicPartition> partitions) {

  static TransactionView of(String id, Transaction transaction) {
    return new TransactionView(
        Errors.NONE,
        id,
        transaction.state(),
        transaction.producerId(),
        transaction.epoch(),
        transaction.timeoutMs(),
        transaction.startMs(),
        transaction.partitions());
  }

  static TransactionView refused(String id, Errors error) {
    return new TransactionView(error, id, TransactionState.DEAD, -1, (short) -1, 0, -1, Set.of());
  }
}
