package io.millrace.management.metrics.group;

/// What ListOffsets says of a partition.
///
/// @param offset -1 where no record is as young as was asked
/// @param timestampMs of the record at that offset; -1 for a partition's end
record Place(long offset, long timestampMs) {}
