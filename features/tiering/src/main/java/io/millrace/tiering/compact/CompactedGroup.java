package io.millrace.tiering.compact;

import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.tier.SealedSegment;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.RemoteSegment;
import java.util.List;

/// What is left of some remote segments, in a scratch file that its holder drops.
///
/// @param aborted the entries of its transaction index
/// @param changed false where it is the one source, batch for batch
public record CompactedGroup(
    List<RemoteSegment> sources,
    SealedSegment segment,
    DiskFile file,
    List<AbortedTransaction> aborted,
    Compacted compacted,
    boolean changed) {}
