package io.millrace.log.segment;

import java.io.IOException;

/// An index file says what the batches do not. The index can be rebuilt from them.
public final class CorruptIndexException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long segmentOffset;

  CorruptIndexException(long segmentOffset, String message) {
    super(message);
    this.segmentOffset = segmentOffset;
  }

  /// Base offset of the segment that the index belongs to.
  public long segmentOffset() {
    return segmentOffset;
  }
}
