package io.millrace.log;

import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentView;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.log.tier.CompactedPrefixScan;
import io.millrace.log.tier.LogPrefix;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A log as tiered storage sees it. Used under the log's guard.
///
/// ```
///  logStartOffset        localStartOffset      copiedBelow           logEndOffset
///        |   only remote        |    remote and local   |    only local      |
/// ```
///
/// Leader epochs reach back to the log start. A producer snapshot stands at the local start.
public final class Tierable {

  private final StoredLog log;
  private final FlushProgress progress;
  private final CleanupBounds bounds;
  private final PartitionLog owner;
  private @Nullable CompactedPrefix scanned;

  Tierable(StoredLog log, FlushProgress progress, CleanupBounds bounds, PartitionLog owner) {
    this.log = log;
    this.progress = progress;
    this.bounds = bounds;
    this.owner = owner;
  }

  /// Tells local retention what remote storage has.
  ///
  /// @param copiedBelow segments below may leave the disk
  /// @param compactedBelow segments below must leave it, since their copies are compacted
  public void onCopied(long copiedBelow, long compactedBelow) {
    bounds.onCopied(copiedBelow, compactedBelow);
    if (!log.config().tier().enabled()) {
      scanned = null;
    }
  }

  /// The first segment, remote or local, that `retention.ms` keeps. See [FutureSegment].
  public void onOldestSegment(long endOffset, long timestampMs) {
    log.onOldestSegment(endOffset, timestampMs);
  }

  /// See [Compactable#lastBatches].
  public Map<Long, LastBatch> lastBatches() {
    return owner.compactable().lastBatches();
  }

  /// Knows which remote segments must stay.
  public RemovalListener removalListener() {
    return owner.removal().listener();
  }

  /// Null if the log must be scanned first. Until then nothing is uploaded or deleted locally.
  public @Nullable CompactedPrefix compactedPrefix() {
    long start = log.localStartOffset();
    // Local retention has deleted segments, so it has deleted the whole prefix.
    boolean offloaded = start > log.offsets.start() && log.snapshots.latestSpare() == start;
    if (bounds.compactedBelow() <= start && (offloaded || !log.config().compact())) {
      return CompactedPrefix.NONE;
    }
    return scanned != null && scanned.revision() == log.offsets.revision() ? scanned : null;
  }

  /// Prepares a scan, whose result goes to [#onScanned].
  public CompactedPrefixScan scan() {
    List<SegmentView> views = new ArrayList<>();
    for (int i = 0; i < log.segments.count(); i++) {
      views.add(new SegmentView(log.disk, log.segments.get(i), log.endOffset(i)));
    }
    return new CompactedPrefixScan(
        views, log.segments.first().baseOffset(), log.offsets.end(), log.offsets.revision());
  }

  public void onScanned(CompactedPrefix prefix) {
    scanned = prefix;
  }

  /// Rolls the active segment if it begins below the offset, unless the disk is full or the log
  /// damaged.
  public void sealBelow(long offset) throws IOException {
    if (log.segments.active().baseOffset() < offset && log.damage.isEmpty()) {
      log.tryRoll();
    }
  }

  /// Whether the log may be new, or left by a crash during or right after [#beginBehind].
  ///
  /// Such a log has no local records. Unlike a log that is fully offloaded, it lacks the epochs of
  /// the remote records or ends in an open transaction. Only decided transactions are uploaded, so
  /// that transaction's marker was lost.
  public boolean mayNeedPrefix() {
    long end = log.offsets.end();
    return end == log.localStartOffset()
        && (log.epochs().epochForOffset(end - 1) < 0
            || log.producers.active().stream()
                .anyMatch(producer -> producer.currentTxnStartOffset() >= 0));
  }

  /// The segments with batches that end above `from` and at or below `to`.
  public List<SealedSegment> sealed(long from, long to) throws IOException {
    List<SealedSegment> found = new ArrayList<>();
    for (int i = log.segments.floorOrFirst(from); i + 1 < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      long end = log.endOffset(i);
      if (end <= to && segment.size() > 0) {
        found.add(
            new SealedSegment(
                segment.baseOffset(), end, segment.size(), log.retentionTimestamp(segment)));
      }
    }
    return found;
  }

  /// Bytes of the segments that begin at or above the offset.
  public long bytesFrom(long offset) {
    long bytes = 0;
    for (int i = log.segments.floor(offset - 1) + 1; i < log.segments.count(); i++) {
      bytes += log.segments.get(i).size();
    }
    return bytes;
  }

  /// Up to where no power failure changes the log: batches are durable, and so are the markers that
  /// decide their transactions. A segment also waits for the snapshot at its end, because the flush
  /// that writes it deletes the older one from which an [#export] would start.
  public long settledBelow() {
    return Math.min(progress.settledPoint(), log.snapshots.pending().firstStaged() - 1);
  }

  /// Opens a segment for its copy; null where the segment is gone, or waits for a repair.
  public @Nullable SegmentExport export(SealedSegment sealed) throws IOException {
    Segment segment = log.isClosed() ? null : log.segments.at(sealed.baseOffset());
    if (segment == null
        || segment.size() != sealed.size()
        || !segment.corruption().isEmpty()
        || !log.damage.isEmpty()
        || !log.inventory.verify(segment)
        || log.inventory.isIncomplete(sealed.baseOffset())) {
      return null;
    }
    List<AbortedTransaction> aborted = new ArrayList<>();
    segment.collectAborted(0, Long.MAX_VALUE, aborted);
    ProducerRepair producers = new ProducerRepair(log, sealed.endOffset());
    return new SegmentExport(
        sealed,
        log.disk.openForRead(segment.path(LogFiles.LOG)),
        aborted,
        log.epochs().below(sealed.endOffset()),
        producers::snapshot);
  }

  /// What lies before the first local segment; null where nothing does.
  public @Nullable LogPrefix prefix() throws IOException {
    long end = log.localStartOffset();
    if (end == log.offsets.start()) {
      return null;
    }
    return new LogPrefix(
        log.offsets.start(),
        end,
        EpochFile.content(log.epochs(), end),
        new ProducerRepair(log, end).snapshot());
  }

  /// Drops all segments and begins again, empty, behind the prefix. Blocks.
  public void beginBehind(LogPrefix prefix) throws IOException {
    owner.truncation().behind(prefix);
  }

  /// See [LogHead#extendLocalTo].
  public void extendLocalTo(long offset) throws IOException {
    owner.head().extendLocalTo(offset, bounds);
  }
}
