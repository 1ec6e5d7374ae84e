package io.millrace.log.compact;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.PartitionLog;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CompactionSource;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Repairs corruption in a compacted log. Every replica compacts by itself, so that none may have
/// the very bytes that were there; but any has, for the same offsets, what its readers need. So the
/// segment is written anew, with another replica's batches in the place of the corrupt ones, and
/// exchanged.
final class SegmentRefill {

  private static final int BUFFER_BYTES = 1 << 18;

  private final OwnedLog target;
  private final CorruptRange range;
  private final CompactionHost host;
  private @Nullable CompactionSource source;
  private @Nullable DiskFile file;
  private @Nullable Segment segment;
  private List<AbortedTransaction> aborted = List.of();
  private int indexIntervalBytes;
  private int cuts;

  /// @param range all that is corrupt in the segment, and what lies between
  SegmentRefill(OwnedLog target, CorruptRange range, CompactionHost host) {
    this.target = target;
    this.range = range;
    this.host = host;
  }

  /// Blocks.
  ///
  /// @param batches whole and sound, with offsets of the range, in ascending order
  /// @return whether the range is whole and durable now
  boolean run(DiskFile batches) throws IOException {
    boolean exchanged = false;
    try {
      target.guarded(this::begin);
      CompactionSource from = source;
      Segment to = segment;
      DiskFile old = file;
      exchanged =
          from != null
              && to != null
              && old != null
              && hasMarkers(batches)
              && write(old, from.size(), batches, to)
              && exchange(from, to);
      return exchanged;
    } finally {
      if (file != null) {
        file.release();
      }
      if (!exchanged && segment != null) {
        SegmentWriter.discard(target, segment);
      }
    }
  }

  /// Who has compacted further may lack a marker that is needed here: without it readers would take
  /// what the producer committed later for aborted. Then another replica is asked.
  private boolean hasMarkers(DiskFile batches) throws IOException {
    Set<Long> markers = new HashSet<>();
    BatchScanner batch = new BatchScanner(batches, 0, batches.size(), BUFFER_BYTES, false);
    while (batch.next()) {
      if (batch.magic() >= 2
          && BatchHeader.isControl(batch.header(), batch.at())
          && BatchHeader.recordCount(batch.header(), batch.at()) > 0) {
        markers.add(batch.baseOffset());
      }
    }
    return aborted.stream()
        .mapToLong(AbortedTransaction::lastOffset)
        .filter(marker -> marker >= range.firstOffset() && marker < range.nextOffset())
        .allMatch(markers::contains);
  }

  private void begin(PartitionLog log) throws IOException {
    if (log.activeSegmentBaseOffset() == range.segmentOffset()) {
      log.roll();
    }
    source = log.compactable().source(range.segmentOffset());
    if (source != null) {
      file = log.compactable().open(source);
      segment = log.compactable().begin(Workshop.REPAIR, range.segmentOffset());
      aborted = log.compactable().aborted(source);
    }
    indexIntervalBytes = log.config().indexIntervalBytes();
    cuts = log.truncations();
  }

  /// @return false where more is corrupt
  private boolean write(DiskFile old, int size, DiskFile batches, Segment to) throws IOException {
    if (batches.size() > Integer.MAX_VALUE - size
        || !copy(old, 0, range.position(), to)
        || !copy(batches, 0, (int) batches.size(), to)
        || !copy(old, range.endPosition(), size, to)) {
      return false;
    }
    for (AbortedTransaction transaction : aborted) {
      to.addAborted(transaction);
    }
    to.seal();
    to.sync();
    return true;
  }

  private boolean copy(DiskFile from, int position, int end, Segment to) throws IOException {
    BatchScanner batches = new BatchScanner(from, position, end, BUFFER_BYTES, true);
    while (batches.next()) {
      to.append(batches.whole(), batches.at(), batches.size(), indexIntervalBytes);
    }
    return batches.stop() == BatchScanner.Stop.END;
  }

  private boolean exchange(CompactionSource from, Segment to) throws IOException {
    List<Path> old =
        target.compute(log -> {
          List<CorruptRange> corruption =
              log.corruption().stream()
                  .filter(one -> one.segmentOffset() == range.segmentOffset())
                  .toList();
          return log.truncations() == cuts && covers(corruption)
              ? log.compactable().exchange(List.of(from), corruption, to)
              : null;
        });
    if (old != null) {
      host.removeLater(target.hosted().directory(), old, SegmentWriter.deleteDelayMs(target));
    }
    return old != null;
  }

  private boolean covers(List<CorruptRange> corruption) {
    return corruption.stream()
        .allMatch(
            one -> one.position() >= range.position() && one.endPosition() <= range.endPosition());
  }
}
