package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Scenario.Library;

/// An application that writes `NAME:0`, `NAME:1` and so on, to both topics in turn. It does not
/// resend a record that its client gives up, and replaces a client that throws an exception.
///
/// @param synchronous whether it waits for each record's acknowledgement
/// @param shortLived whether it replaces its client after every 20 records
record ProducerSpec(
    String name, Library library, Delivery delivery, boolean synchronous, boolean shortLived) {

  static final int RECORDS_PER_SECOND = 5;

  enum Delivery {
    /// The library's defaults: `acks=all`, with idempotence only in Java.
    DEFAULT,
    ACKS_0,
    ACKS_1,
    /// `acks=all` without idempotence.
    ACKS_ALL,
    IDEMPOTENT,
    /// Five records per transaction, and every fourth transaction is aborted.
    TRANSACTIONAL
  }

  ProducerSpec withIdempotence() {
    return deduplicates()
        ? this
        : new ProducerSpec(name, library, Delivery.IDEMPOTENT, synchronous, shortLived);
  }

  /// Whether an acknowledged record must survive every fault.
  boolean waitsForAllReplicas() {
    return delivery != Delivery.ACKS_0 && delivery != Delivery.ACKS_1;
  }

  /// Whether records must be stored once and in order.
  boolean deduplicates() {
    return switch (delivery) {
      case DEFAULT -> library == Library.JAVA;
      case ACKS_0, ACKS_1, ACKS_ALL -> false;
      case IDEMPOTENT, TRANSACTIONAL -> true;
    };
  }
}
