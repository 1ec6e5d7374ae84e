package io.millrace.admin.topic;

import java.time.Instant;

/// The offset to which a group is reset, or up to which records are deleted.
public sealed interface OffsetTarget {
  /// The log start offset.
  record Earliest() implements OffsetTarget {}

  /// The high watermark.
  record Latest() implements OffsetTarget {}

  /// The same offset in every partition.
  record Offset(long offset) implements OffsetTarget {}

  /// The first record at or after a time; the high watermark if there is none.
  record Time(Instant time) implements OffsetTarget {}

  /// Relative to the committed offset, or to the log start offset without a commit.
  record Shift(long records) implements OffsetTarget {}
}
