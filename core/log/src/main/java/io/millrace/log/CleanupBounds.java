package io.millrace.log;

/// How far compaction and tiered storage have processed a log. Used under the log's guard.
///
/// The offsets come from checkpoints and the catalog, so they may lie outside the log.
final class CleanupBounds {
  private long compactedBelow;
  private long copiedBelow;
  private long supersededBelow;

  long compactedBelow() {
    return compactedBelow;
  }

  /// Remote storage has the records below.
  long copiedBelow() {
    return copiedBelow;
  }

  /// Remote storage has compacted the records below.
  long supersededBelow() {
    return supersededBelow;
  }

  void onCompacted(long offset) {
    compactedBelow = offset;
  }

  void onCopied(long copied, long superseded) {
    copiedBelow = copied;
    supersededBelow = superseded;
  }

  void onRemoteLoss(long offset) {
    onCopied(Math.min(copiedBelow, offset), Math.min(supersededBelow, offset));
  }

  /// Remote segments may no longer match the log, until [#onCopied] confirms them.
  void truncateTo(long offset) {
    compactedBelow = Math.min(compactedBelow, offset);
    copiedBelow = 0;
  }
}
