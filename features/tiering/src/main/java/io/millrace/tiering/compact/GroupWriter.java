package io.millrace.tiering.compact;

import io.millrace.log.compact.CompactionPass;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.tier.SealedSegment;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.Chain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Writes what stays of a group of remote segments into a scratch file.
final class GroupWriter implements ChainWalk.Visitor {

  private static final int BUFFER_BYTES = 1 << 17;

  private final List<Chain.Link> group;
  private final CompactionPass.Rewriter rewriter;
  private final DiskFile file;
  private final long nowMs;
  private final ByteBuffer waiting = ByteBuffer.allocate(BUFFER_BYTES);
  private long size;
  private long dueMs = Long.MAX_VALUE;

  GroupWriter(List<Chain.Link> group, CompactionPass.Rewriter rewriter, DiskFile file, long nowMs) {
    this.group = group;
    this.rewriter = rewriter;
    this.file = file;
    this.nowMs = nowMs;
  }

  @Override
  public boolean visit(BatchScanner batch) throws IOException {
    ByteBuffer staying =
        rewriter.staying(batch, batch.lastOffset() + 1 == group.getLast().to()).slice();
    for (RecordBatch kept : MemoryRecords.readableRecords(staying).batches()) {
      // A batch keeps its horizon when its tombstones are gone.
      long horizonMs = kept.deleteHorizonMs().orElse(Long.MAX_VALUE);
      if (horizonMs >= nowMs || rewriter.hasDeferredTombstone()) {
        dueMs = Math.min(dueMs, horizonMs);
      }
    }
    if (staying.remaining() > waiting.remaining()) {
      write(waiting.flip());
      waiting.clear();
      write(staying);
    } else {
      waiting.put(staying);
    }
    return true;
  }

  private void write(ByteBuffer bytes) throws IOException {
    long position = size;
    size += bytes.remaining();
    if (size > Integer.MAX_VALUE) {
      throw new IOException("a compacted segment would have more than 2 GiB: lower segment.bytes");
    }
    file.write(bytes, position);
  }

  CompactedGroup finish(long mappedBelow) throws IOException {
    write(waiting.flip());
    List<RemoteSegment> sources = group.stream().map(Chain.Link::segment).toList();
    long timestampMs = sources.stream().mapToLong(RemoteSegment::timestampMs).max().orElseThrow();
    long end = group.getLast().to();
    boolean changed =
        rewriter.takeChanged() || sources.size() > 1 || size != sources.getFirst().size();
    // An unchanged segment keeps its offset, which spares the catalog a record.
    long before = sources.getFirst().compacted() instanceof Compacted it ? it.belowOffset() : 0;
    long below = changed ? mappedBelow : Math.max(before, Math.min(end, mappedBelow));
    return new CompactedGroup(
        sources,
        new SealedSegment(group.getFirst().from(), end, (int) size, timestampMs),
        file,
        rewriter.takeAborted(),
        new Compacted(below, dueMs),
        changed);
  }
}
