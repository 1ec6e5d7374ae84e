package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Counts.Metric;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;

/// The rows of `docs/differences.md` by which a producer may fare worse than on Kafka.
enum AcceptedDifference {
  /// Kafka acknowledges these records at once, and loses them if the leader is replaced.
  ACKS_1_WAITS("a broker is paused, or cut off from the active controller");

  /// The first cell of the row.
  final String row;

  AcceptedDifference(String row) {
    this.row = row;
  }

  boolean explains(Fault fault, ProducerSpec producer, Metric metric) {
    return switch (this) {
      case ACKS_1_WAITS ->
          (fault instanceof Fault.Pause || fault instanceof Fault.Cut)
              && producer.delivery() == Delivery.ACKS_1
              && metric == Metric.STALLED_SECONDS;
    };
  }
}
