package io.millrace.log;

import io.millrace.log.config.LogConfig;
import org.jspecify.annotations.Nullable;

/// A log's first segment, local or remote, with a timestamp in the future. As in Kafka,
/// `retention.ms` deletes neither it nor any later segment before that time has passed.
///
/// @param endOffset [Long#MAX_VALUE] for the active segment
public record FutureSegment(long endOffset, long timestampMs) {
  private static final long MIN_TOLERANCE_MS = 60_000;

  /// The default of `message.timestamp.after.max.ms`.
  private static final long MAX_TOLERANCE_MS = 3_600_000;

  /// Null if the timestamp delays retention no more than a clock's ordinary error does.
  public static @Nullable FutureSegment of(
      long endOffset, long timestampMs, LogConfig config, long nowMs) {
    long toleranceMs = Math.clamp(config.retentionMs(), MIN_TOLERANCE_MS, MAX_TOLERANCE_MS);
    return config.delete() && config.retentionMs() >= 0 && timestampMs > nowMs + toleranceMs
        ? new FutureSegment(endOffset, timestampMs)
        : null;
  }
}
