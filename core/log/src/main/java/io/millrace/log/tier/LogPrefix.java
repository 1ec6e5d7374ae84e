package io.millrace.log.tier;

import org.jspecify.annotations.Nullable;

/// All that a replica must know of the records that it does not have on disk.
///
/// @param endOffset where the prefix ends, and the first local segment begins
/// @param epochs as in `leader-epoch-checkpoint`
/// @param producers a producer snapshot as of `endOffset`
public record LogPrefix(long logStartOffset, long endOffset, byte[] epochs, byte[] producers) {

  /// This prefix for a log with the given offsets, neither of which may decrease. Null if the log
  /// is already past it.
  public @Nullable LogPrefix forLog(long startOffset, long logEndOffset) {
    return endOffset <= startOffset || endOffset < logEndOffset
        ? null
        : new LogPrefix(Math.max(logStartOffset, startOffset), endOffset, epochs, producers);
  }
}
