package io.millrace.log.tier;

/// A local segment that takes no more appends.
///
/// @param endOffset where the next segment begins
/// @param timestampMs what retention goes by
public record SealedSegment(long baseOffset, long endOffset, int size, long timestampMs) {}
