package io.millrace.replication.waiting;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An append that waits until it may be acknowledged. It is its own node in an [AckList], so
/// queueing it allocates nothing. It waits at one partition at a time, and may be used again once
/// [#onAck] has been called.
public abstract class PendingAck {

  // Written under the partition's guard.
  long endOffset;
  Errors outcome = Errors.NONE;
  @Nullable PendingAck next;

  public static PendingAck of(Consumer<Errors> then) {
    return new PendingAck() {
      @Override
      protected void onAck(Errors error) {
        then.accept(error);
      }
    };
  }

  /// The offset is reached, or never will be under this leader. Called once, without a guard, on
  /// the thread that has changed the partition. It must not block.
  ///
  /// @param error NONE, NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR or
  ///   NOT_ENOUGH_REPLICAS_AFTER_APPEND
  protected abstract void onAck(Errors error);

  /// The argument of [#onAck]. It is also valid once a cancellation has come too late.
  protected final Errors outcome() {
    return outcome;
  }
}
