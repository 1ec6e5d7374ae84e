package io.millrace.replication.policy;

import io.millrace.log.append.AppendOrigin;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides which appends of clients and coordinators a leader accepts and acknowledges. Each method
/// runs under the guard, within a step.
public interface AppendRules {

  /// The result of an append that is not written.
  ///
  /// @param error NONE if the append succeeds without a write
  record Refusal(Errors error, @Nullable String message) {}

  /// Refuses appends for a while, whatever they contain. Checked before `min.insync.replicas`. The
  /// producer's later batches then wait for its retry.
  default @Nullable Refusal fence(GuardedReplica replica, AppendOrigin origin) {
    return null;
  }

  /// Checks a batch just before it is written, and may append batches of its own.
  ///
  /// @param bytes not validated yet
  default @Nullable Refusal beforeAppend(
      GuardedReplica replica, ByteBuffer bytes, int position, int length, AppendOrigin origin) {
    return null;
  }

  /// The error that keeps a producer's transaction from adding this partition, or NONE.
  default Errors beforeTransaction(GuardedReplica replica, long producerId) {
    return Errors.NONE;
  }

  /// While false, pending appends fail with NOT_ENOUGH_REPLICAS_AFTER_APPEND.
  default boolean mayAcknowledge(GuardedReplica replica) {
    return true;
  }

  /// Runs when a leader gets new metadata, and periodically while it has open transactions.
  default void onLeaderTick(GuardedReplica replica) {}
}
