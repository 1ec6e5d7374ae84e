package io.millrace.coordination.transaction;

import io.millrace.coordination.transaction.TransactionShard.Decision;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;

/// Keeps a coordinator that may have been replaced from giving final responses from its old state.
///
/// A response that needs a record is safe, because a replaced leader commits nothing. Any other
/// could fence a valid producer. The checks throw NOT_COORDINATOR instead, which clients retry.
final class StaleStateGuard {

  private final BooleanSupplier mayBeReplaced;

  StaleStateGuard(BooleanSupplier mayBeReplaced) {
    this.mayBeReplaced = mayBeReplaced;
  }

  <T, R> CoordinatorResult<Decision<T>, R> checkRejection(
      CoordinatorResult<Decision<T>, R> result, Function<T, Errors> errorOf) {
    check(errorOf.apply(result.response().answer()));
    return result;
  }

  Map<TopicPartition, Errors> checkVerification(Map<TopicPartition, Errors> errors) {
    errors.values().forEach(this::check);
    return errors;
  }

  /// Here a success is unsafe too: the end of a later transaction with the same producer epoch
  /// looks like a retry.
  <T, R> CoordinatorResult<T, R> checkEnd(CoordinatorResult<T, R> result) {
    if (result.records().isEmpty()) {
      requireCurrentState();
    }
    return result;
  }

  private void check(Errors error) {
    if (error != Errors.NONE && !(error.exception() instanceof RetriableException)) {
      requireCurrentState();
    }
  }

  private void requireCurrentState() {
    if (mayBeReplaced.getAsBoolean()) {
      throw Errors.NOT_COORDINATOR.exception();
    }
  }
}
