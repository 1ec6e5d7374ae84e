package io.millrace.coordination.share;

import java.util.List;
import java.util.Objects;

/// The stored progress of a share-partition.
///
/// @param finished the finished ranges above the start offset
/// @param maxBatches the number of state batches if each unfinished offset becomes one
public record SharePosition(
    String group,
    String topicId,
    int partition,
    long startOffset,
    List<Range> finished,
    ShareHistory history,
    FailedRecords failed,
    long maxBatches) {
  /// @param end exclusive
  public record Range(long start, long end) {
    public long size() {
      return end - start;
    }
  }

  /// Release 0.8 reports no failed records.
  public SharePosition {
    failed = Objects.requireNonNullElse(failed, FailedRecords.NONE);
  }

  public long unfinishedBelow(long offset) {
    return Math.max(0, offset - startOffset)
        - finished.stream().mapToLong(it -> Math.clamp(offset, it.start, it.end) - it.start).sum();
  }
}
