package io.millrace.log.tier;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.util.List;

/// A sealed segment, opened to be copied without the log's guard.
///
/// @param batches carries a reference, which the holder gives back
/// @param aborted the transactions whose abort marker lies in the segment
/// @param epochs of the log, up to the segment's end
public record SegmentExport(
    SealedSegment segment,
    DiskFile batches,
    List<AbortedTransaction> aborted,
    LeaderEpochs epochs,
    Producers producers) {

  /// The producers as of the segment's end.
  @FunctionalInterface
  public interface Producers {
    /// Reads their snapshot, or makes it from the batches where it is missing. Blocks.
    byte[] snapshot() throws IOException;
  }
}
