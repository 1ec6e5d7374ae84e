package io.millrace.log.history;

/// The offsets of a copy.
///
/// @param lastEpoch the leader epoch of its last record; -1 if that is not known
public record Extent(long startOffset, long endOffset, int lastEpoch) {

  public Extent(long startOffset, long endOffset) {
    this(startOffset, endOffset, -1);
  }
}
