package io.millrace.runtime;

import java.util.function.LongBinaryOperator;

/// The activity of an [Application] over some time.
///
/// @param loopNanos spent on its requests by connection loops
/// @param errors error codes in responses
/// @param commits requests that commit offsets
/// @param producers requests for a producer id
public record ClientCounts(
    long requests,
    long bytesIn,
    long bytesOut,
    long loopNanos,
    long errors,
    long commits,
    long producers) {
  public static final ClientCounts ZERO = new ClientCounts(0, 0, 0, 0, 0, 0, 0);

  public ClientCounts plus(ClientCounts other) {
    return combine(other, Long::sum);
  }

  /// The increase since `earlier`, extrapolated from `elapsedNanos` to a minute.
  public ClientCounts perMinuteSince(ClientCounts earlier, long elapsedNanos) {
    return combine(earlier, (to, from) -> Math.round((to - from) * 60e9 / elapsedNanos));
  }

  private ClientCounts combine(ClientCounts other, LongBinaryOperator operator) {
    return new ClientCounts(
        operator.applyAsLong(requests, other.requests),
        operator.applyAsLong(bytesIn, other.bytesIn),
        operator.applyAsLong(bytesOut, other.bytesOut),
        operator.applyAsLong(loopNanos, other.loopNanos),
        operator.applyAsLong(errors, other.errors),
        operator.applyAsLong(commits, other.commits),
        operator.applyAsLong(producers, other.producers));
  }
}
