package io.millrace.tiering.catalog;

/// What compaction has done to a remote segment.
///
/// @param belowOffset each key below this offset has replaced its older records in the segment. It
///   may lie after the segment
/// @param dueMs when the first tombstone or marker in it may go; [Long#MAX_VALUE] where none waits
public record Compacted(long belowOffset, long dueMs) {}
