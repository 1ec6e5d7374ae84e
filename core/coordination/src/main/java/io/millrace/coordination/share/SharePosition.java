package io.millrace.coordination.share;

import java.util.List;

/// The stored progress of a share-partition.
///
/// @param finished the finished ranges above the start offset
public record SharePosition(
    String group,
    String topicId,
    int partition,
    long startOffset,
    List<Range> finished,
    ShareHistory history) {
  /// @param end exclusive
  public record Range(long start, long end) {}

  public long unfinishedBelow(long offset) {
    return Math.max(0, offset - startOffset)
        - finished.stream().mapToLong(it -> Math.clamp(offset, it.start, it.end) - it.start).sum();
  }
}
