package io.millrace.log.journal;

import io.millrace.runtime.DiskFile;

/// The batches at a segment's end that are not durable yet.
///
/// @param segmentOffset base offset of the segment
/// @param file the segment, retained for whoever asked for the extent
/// @param endOffset the offset behind the last batch
public record Extent(
    Claim claim, long segmentOffset, DiskFile file, int position, int length, long endOffset) {}
