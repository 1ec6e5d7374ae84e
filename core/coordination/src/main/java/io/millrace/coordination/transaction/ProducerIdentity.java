package io.millrace.coordination.transaction;

import org.apache.kafka.common.protocol.Errors;

/// With which id and epoch a producer goes on, or why not.
///
/// @param producerId −1 with an error, and where it keeps the one that it has
/// @param epoch likewise
public record ProducerIdentity(Errors error, long producerId, short epoch) {

  static ProducerIdentity refused(Errors error) {
    return new ProducerIdentity(error, Transaction.NO_ID, Transaction.NO_EPOCH);
  }

  static ProducerIdentity of(Transaction transaction) {
    return new ProducerIdentity(Errors.NONE, transaction.producerId(), transaction.epoch());
  }
}
