package io.millrace.log.segment;

/// A segment as compaction plans with it.
///
/// @param limitOffset base offset of the next segment
/// @param size bytes of batches
/// @param indexBytes of its larger index
public record CompactionSource(long baseOffset, long limitOffset, int size, int indexBytes) {}
