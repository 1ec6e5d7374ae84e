package io.millrace.log.journal;

import io.millrace.runtime.DiskFile;

/// The batches at a log's end that are not durable yet.
///
/// @param file the claim's segment, retained for whoever asked for the extent
/// @param endOffset the offset behind the last batch
public record Extent(Claim claim, DiskFile file, int position, int length, long endOffset) {}
