package io.millrace.log.segment;

/// Bytes of a segment that are not as they were written: found by their checksums or because they
/// do not fit what lies around them, by a scrub or by a start that looks through an unclean end.
/// (What a start finds there is *damage*: it may never have been whole, and nobody knows which
/// producers wrote it.)
///
/// The batches before and behind are sound, so the range holds the batches of certain offsets in a
/// certain number of bytes; any replica has the very same bytes for them.
///
/// @param firstOffset of the first batch that cannot be trusted
/// @param nextOffset base offset of the next sound batch, or the segment's end
/// @param position in the segment's file where it begins
/// @param endPosition in the file where the next sound batch begins, or the file ends
/// @param lost no replica had a sound copy when they were asked
public record CorruptRange(
    long segmentOffset,
    long firstOffset,
    long nextOffset,
    int position,
    int endPosition,
    boolean lost) {

  public int length() {
    return endPosition - position;
  }

  boolean overlaps(CorruptRange other) {
    return position < other.endPosition && other.position < endPosition;
  }

  /// What is left of it when the batches below `offset` have been written again: one offset at
  /// least.
  public CorruptRange from(long offset, int at) {
    return new CorruptRange(
        segmentOffset, offset, Math.max(nextOffset, offset + 1), at, endPosition, lost);
  }

  /// The same bytes, which turned out to hold more offsets.
  public CorruptRange reaching(long next) {
    return new CorruptRange(segmentOffset, firstOffset, next, position, endPosition, lost);
  }

  /// This, a later one of the same segment, and what lies between.
  public CorruptRange upTo(CorruptRange later) {
    return new CorruptRange(
        segmentOffset, firstOffset, later.nextOffset, position, later.endPosition, lost);
  }

  /// Of a range that is repaired in pieces the end stays.
  public boolean isRestOf(CorruptRange found) {
    return segmentOffset == found.segmentOffset && endPosition == found.endPosition;
  }

  public CorruptRange asLost(boolean now) {
    return new CorruptRange(segmentOffset, firstOffset, nextOffset, position, endPosition, now);
  }
}
