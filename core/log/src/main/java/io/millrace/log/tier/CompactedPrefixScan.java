package io.millrace.log.tier;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.segment.SegmentView;
import java.io.IOException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Finds the [CompactedPrefix] of a log from its batch headers, without the log's guard.
///
/// The cleaner checkpoint is not enough: it misses an interrupted pass, and batches that were
/// already compacted when they were replicated.
public final class CompactedPrefixScan {

  private final Iterator<SegmentView> segments;
  private final long logEndOffset;
  private final int revision;

  /// Producers with a marker after the last missing record. A producer's first such marker may end
  /// a transaction that lost records, so the transaction index is unreliable up to there.
  private final Set<Long> marked = new HashSet<>();

  private long nextOffset;
  private long prefixEnd;
  private long completeAt;

  public CompactedPrefixScan(
      List<SegmentView> segments, long startOffset, long logEndOffset, int revision) {
    this.segments = segments.iterator();
    this.nextOffset = startOffset;
    this.logEndOffset = logEndOffset;
    this.revision = revision;
  }

  /// Reads one segment. Blocks.
  ///
  /// @return empty until the last segment is read
  public Optional<CompactedPrefix> step() throws IOException {
    segments.next().walk(0, this::visit);
    if (segments.hasNext()) {
      return Optional.empty();
    }
    long end = nextOffset == logEndOffset ? Math.min(prefixEnd, logEndOffset) : logEndOffset;
    return Optional.of(
        new CompactedPrefix(end, Math.clamp(completeAt, end, logEndOffset), revision));
  }

  private void visit(BatchScanner batch) {
    long end = batch.lastOffset() + 1;
    // Older formats have no record count, so they are assumed to be compacted.
    boolean legacy = batch.magic() < RecordBatch.MAGIC_VALUE_V2;
    boolean marker = !legacy && BatchHeader.isControl(batch.header(), batch.at());
    if (legacy || BatchHeader.recordCount(batch.header(), batch.at()) != end - nextOffset) {
      prefixEnd = end;
      marked.clear();
    }
    if (marker && prefixEnd > 0 && marked.add(BatchHeader.producerId(batch.header(), batch.at()))) {
      prefixEnd = end;
    }
    // No cleaner reads the keys of a log's last batch, but it may rely on a marker there.
    completeAt = marker || legacy ? end : batch.baseOffset();
    nextOffset = end;
  }
}
