package io.millrace.coordination.transaction;

import static io.millrace.runtime.Invariant.check;
import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_COMMIT;
import static org.apache.kafka.coordinator.transaction.TransactionState.ONGOING;

import org.jspecify.annotations.Nullable;

/// The invariants of a transactional id, checked before its next state is written. They hold for
/// any previous state, so no stored record violates them. A replay checks nothing.
///
/// - T1: A decision is final: a prepared transaction only completes, with the same outcome.
/// - T2: Only an ongoing transaction commits.
/// - T3: An ongoing transaction keeps all its partitions until they have their markers.
/// - T4: The epoch of a producer id does not decrease before it is exhausted.
final class TransactionInvariants {

  private TransactionInvariants() {}

  static void beforeWrite(@Nullable Transaction previous, Transaction next) {
    if (previous == null || previous == next) {
      return;
    }
    if (previous.isEnding()) {
      check(
          next.state() == (previous.isCommitted() ? COMPLETE_COMMIT : COMPLETE_ABORT),
          "T1: a prepared transaction changes its outcome");
      return;
    }
    if (previous.state() == ONGOING) {
      check(
          next.partitions().containsAll(previous.partitions()),
          "T3: a partition leaves a transaction without its marker");
    } else {
      check(!next.isCommitted(), "T2: a commit without an ongoing transaction");
    }
    check(
        next.epoch() >= previous.epoch() || previous.isExhausted(),
        "T4: a producer epoch decreases");
  }
}
