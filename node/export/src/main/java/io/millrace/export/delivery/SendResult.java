package io.millrace.export.delivery;

import java.util.List;
import java.util.stream.Stream;

/// The outcome of sending a batch.
///
/// @param rejected the number of items that must not be retried
/// @param retry the items to send again
/// @param retryAfterMs the minimum delay before that
/// @param reason the receiver's error or warning; empty if there is none
public record SendResult<T>(
    int accepted, int rejected, List<T> retry, long retryAfterMs, String reason) {

  public static <T> SendResult<T> accepted(int count) {
    return new SendResult<>(count, 0, List.of(), 0, "");
  }

  public static <T> SendResult<T> rejected(int count, String reason) {
    return new SendResult<>(0, count, List.of(), 0, reason);
  }

  public static <T> SendResult<T> retry(List<T> batch, long afterMs, String reason) {
    return new SendResult<>(0, 0, batch, afterMs, reason);
  }

  /// Combines the results of two parts of a batch.
  public SendResult<T> and(SendResult<T> other) {
    return new SendResult<>(
        accepted + other.accepted,
        rejected + other.rejected,
        Stream.concat(retry.stream(), other.retry.stream()).toList(),
        Math.max(retryAfterMs, other.retryAfterMs),
        reason.isEmpty() ? other.reason : reason);
  }
}
