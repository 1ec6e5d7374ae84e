package io.millrace.log;

import static io.millrace.runtime.Invariant.check;

/// A log's start and end offsets. Other packages can only read them. Used under the log's guard.
///
/// Invariants:
/// - L1: The start offset does not exceed the end offset.
/// - L2: An append raises the end offset.
/// - L3: Only a truncation lowers it, and changes the [#revision] first. Work that runs without the
///   guard can therefore detect that its result is outdated.
public final class LogOffsets {
  private long start;
  private long end;
  private int truncations;
  private int replacements;
  private boolean truncating;

  public long start() {
    return start;
  }

  public long end() {
    return end;
  }

  int truncations() {
    return truncations;
  }

  /// Changes whenever batches may have moved.
  int revision() {
    return truncations + replacements;
  }

  void onRecovered(long startOffset, long endOffset) {
    check(end == 0, "L3: the recovery of an open log");
    end = endOffset;
    moveStart(startOffset);
  }

  /// Also for offsets that a repair has found, or that are reserved for a lost segment.
  void onAppend(long endOffset) {
    check(endOffset > end, "L2: an append does not raise the log end offset");
    end = endOffset;
  }

  /// Deletions raise the start offset. It decreases when earlier records turn out to exist.
  void moveStart(long offset) {
    check(offset <= end, "L1: the log start offset is above the log end offset");
    start = offset;
  }

  void onSegmentsReplaced() {
    replacements++;
  }

  void beginTruncation() {
    truncations++;
    truncating = true;
  }

  void truncateTo(long offset) {
    check(truncating, "L3: a truncation without a new revision");
    truncating = false;
    // Also invalidates work that began during the truncation.
    truncations++;
    end = offset;
    start = Math.min(start, offset);
  }
}
