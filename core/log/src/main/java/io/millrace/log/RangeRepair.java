package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.history.RangeFit;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.ScanMemory;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.segment.StoredIndexes;
import io.millrace.log.shutdown.Integrity;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Corrupt ranges of a log: noted, and written again from another replica's copy. Under the log's
/// guard.
public final class RangeRepair {

  private final StoredLog log;
  private final FlushProgress progress;
  private final CleanupBounds bounds;

  RangeRepair(StoredLog log, FlushProgress progress, CleanupBounds bounds) {
    this.log = log;
    this.progress = progress;
    this.bounds = bounds;
  }

  /// What a scrub needs of the segment that holds `offset`, or of the first one behind it; null
  /// where the log is closed, or ends before. Its file is open for the caller, who gives it back.
  public @Nullable ScrubView scrubView(long offset) throws IOException {
    return log.isClosed() ? null : ScrubView.of(log, offset, progress.recoveryPoint());
  }

  /// Nobody has a sound copy of this range, or somebody may have one again.
  public void markLost(CorruptRange range, boolean lost) {
    Segment segment = log.segments.at(range.segmentOffset());
    if (segment != null) {
      segment.corruption().replace(range, range.asLost(lost));
    }
  }

  /// Notes what a scrub has found to be corrupt: from now on it is refused to readers. Forgotten
  /// when the log is closed.
  ///
  /// @return the range as it is known now, null where the log has changed since the view was taken
  public @Nullable CorruptRange note(ScrubView view, CorruptRange found) {
    Segment segment = log.segments.at(found.segmentOffset());
    if (log.isClosed() || segment == null || view.revision() != log.offsets.revision()) {
      return null;
    }
    return segment.corruption().add(found);
  }

  /// Whether this range of deleted records makes a lookup of the log start fail, or miss its batch.
  /// A lookup begins at the preceding index entry, and skips only the [noted][#note] ranges.
  public boolean obstructsLogStart(ScrubView view, CorruptRange deleted) throws IOException {
    Segment segment = unchanged(view);
    long start = log.offsets.start();
    if (segment == null || start >= view.limitOffset()) {
      return false;
    }
    try {
      if (segment.search().before(start) >= deleted.endPosition()) {
        return false;
      }
      SegmentSearch.Found found = segment.search().find(start);
      BatchScanner batches = segment.scan(deleted.endPosition(), ScanMemory.LOOKUP_BYTES, false);
      while (segment.corruption().next(batches) && batches.lastOffset() < start) {}
      return batches.position() != (found == null ? segment.size() : found.position());
    } catch (DamagedBatchException | CorruptIndexException _) {
      return true;
    }
  }

  /// The indexes of a segment that takes no appends, to be looked at without the guard; null where
  /// the log has changed since the view was taken. The caller closes them.
  public @Nullable StoredIndexes storedIndexes(ScrubView view) throws IOException {
    Segment segment = unchanged(view);
    return segment == null ? null : segment.indexer().storedIndexes();
  }

  /// For a sealed segment; null if its transaction index cannot be checked.
  public @Nullable AbortIndexCheck checkAborts(ScrubView view) throws IOException {
    Segment segment = unchanged(view);
    return segment == null
        ? null
        : AbortIndexCheck.begin(log, segment, view.limitOffset(), bounds.compactedBelow());
  }

  /// Begins to make the indexes of a segment anew that takes no appends; null where the log has
  /// changed since the view was taken.
  public @Nullable IndexRepair beginIndexRepair(ScrubView view) throws IOException {
    Segment segment = unchanged(view);
    if (segment == null) {
      return null;
    }
    log.reports().rebuilt(segment.path(LogFiles.OFFSET_INDEX), "does not fit the segment");
    return IndexRepair.begin(log, segment, Workshop.INDEXES);
  }

  private @Nullable Segment unchanged(ScrubView view) {
    return !log.isClosed() && view.revision() == log.offsets.revision()
        ? log.segments.at(view.baseOffset())
        : null;
  }

  /// The segment whose last damage this was, so that its indexes lack what was repaired; null where
  /// it was none, or not the last.
  private @Nullable Segment lastDamageOf(CorruptRange range) {
    Segment segment = log.segments.at(range.segmentOffset());
    return log.isClosed()
            || segment == null
            || !isDamage(range)
            || segment.corruption().ranges().stream().anyMatch(left -> left.isRestOf(range))
        ? null
        : segment;
  }

  /// The same in steps, so that the guard is free while batches are read.
  ///
  /// @return what to build before [#endDamage]; null where the range was no damage, or is not whole
  public @Nullable DamageEnd beginDamageEnd(CorruptRange repaired) throws IOException {
    Segment segment = lastDamageOf(repaired);
    return segment == null
        ? null
        : new DamageEnd(log, segment, log.damage.ranges().stream().allMatch(repaired::isRestOf));
  }

  /// Writes batches of another replica over the beginning of a corrupt range. They are checked to
  /// be just those that were there: by checksum, offsets, epoch and size.
  ///
  /// @param range as [PartitionLog#corruption] has it
  /// @param bytes whole batches; a partial one at the end is left for the next time
  public RepairOutcome repair(CorruptRange range, ByteBuffer bytes, int from, int length)
      throws IOException {
    return switch (begin(range, bytes, from, length)) {
      case RepairOutcome.Fits(var write) -> {
        try {
          write.run();
          yield write.finish();
        } finally {
          write.release();
        }
      }
      case RepairOutcome refused -> refused;
    };
  }

  /// The same in steps, so that the guard is free while the batches are written.
  ///
  /// @return [RepairOutcome.Fits] where they are to be written; else as [#repair]
  public RepairOutcome begin(CorruptRange range, ByteBuffer bytes, int from, int length)
      throws IOException {
    Segment segment = log.segments.at(range.segmentOffset());
    if (log.isClosed() || segment == null || !segment.corruption().ranges().contains(range)) {
      return RepairOutcome.GONE;
    }
    RangeFit fit = fit(range, bytes, from, length);
    if (!fit.fits()) {
      return new RepairOutcome.Unfit(fit);
    }
    log.folder.onContentChanged();
    DiskFile file = segment.writableFile();
    file.retain();
    ByteBuffer whole = bytes.slice(from, fit.length());
    return new RepairOutcome.Fits(
        new RangeWrite(this, segment, range, whole, fit.nextOffset(), file));
  }

  /// Whether these batches are the beginning of what was in a corrupt range, before [#repair].
  public RangeFit fit(CorruptRange range, ByteBuffer bytes, int from, int length) {
    var local =
        new RangeFit.Range(
            range,
            log.epochs(),
            log.config().compact(),
            isDamage(range),
            range.equals(log.damage.atLogEnd()),
            log.inventory.isIncomplete(range.segmentOffset()));
    return RangeFit.of(local, bytes, from, length);
  }

  RepairOutcome finish(
      Segment segment, CorruptRange range, ByteBuffer whole, long next, DiskFile file) {
    if (log.isClosed()
        || log.segments.at(range.segmentOffset()) != segment
        || !segment.corruption().ranges().contains(range)) {
      return RepairOutcome.GONE;
    }
    int length = whole.remaining();
    long end = length == range.length() ? next : next + 1;
    if (end > log.offsets.end()) {
      // Epochs that began behind the damage have no records: nothing was appended since.
      log.epochs().truncateFromEnd(log.offsets.end());
      log.offsets.onAppend(end);
      log.damage.extend(range, end);
    }
    noteEpochs(whole);
    if (length == range.length()) {
      segment.corruption().remove(range);
      file.retain();
      return new RepairOutcome.Whole(file);
    }
    CorruptRange left = range.from(next, range.position() + length);
    segment.corruption().replace(range, left);
    return new RepairOutcome.Smaller(left);
  }

  /// An epoch may have begun within damage, after the last checkpoint of epochs.
  private void noteEpochs(ByteBuffer whole) {
    for (int at = 0; at < whole.limit(); at += BatchHeader.sizeInBytes(whole, at)) {
      int epoch = BatchHeader.leaderEpoch(whole, at);
      long base = BatchHeader.baseOffset(whole, at);
      if (epoch >= 0 && log.epochs().epochForOffset(base) != epoch) {
        log.epochs().insert(epoch, base);
      }
    }
  }

  private boolean isDamage(CorruptRange range) {
    return log.damage.ranges().stream().anyMatch(range::isRestOf);
  }

  /// A range that was repaired has been synced. Where it was the last damage, appends are taken
  /// again: for that, the headers of a segment and of the batches behind the last producer snapshot
  /// are read. Blocks.
  public void onSynced(CorruptRange range) throws IOException {
    Segment segment = lastDamageOf(range);
    if (segment != null) {
      segment.indexer().rebuildIndexes(log.config().indexIntervalBytes());
      forget(range, segment);
      if (log.damage.isEmpty()) {
        new ProducerRecovery(log).afterRepair();
        tellMended();
      }
    }
  }

  /// @return false where the log has changed since [#beginDamageEnd], which is to be called again
  public boolean endDamage(CorruptRange range, DamageEnd end) throws IOException {
    if (!log.isClosed() && !end.finish()) {
      return false;
    }
    Segment segment = lastDamageOf(range);
    if (segment != null) {
      forget(range, segment);
      if (log.damage.isEmpty()) {
        tellMended();
      }
    }
    return true;
  }

  private void forget(CorruptRange range, Segment segment) {
    progress.invalidateIndexesFrom(log.damage.firstOffset());
    log.damage.onRepaired(range);
    if (segment != log.segments.active()) {
      segment.releaseIndexFiles();
    }
  }

  private void tellMended() {
    if (log.damage.integrity() == Integrity.DAMAGED) {
      log.reports().mended(log.dir());
    }
  }

  /// Marks a batch as corrupt although its checksum is valid. Reads batch headers.
  ///
  /// @return null if no batch has this base offset
  public @Nullable CorruptRange noteBatch(long baseOffset) throws IOException {
    Segment segment = log.segments.get(log.segments.floorOrFirst(baseOffset));
    SegmentSearch.Found batch = segment.search().find(baseOffset);
    if (batch == null) {
      return null;
    }
    BatchScanner header = segment.scan(batch.position(), BatchHeader.SIZE, false);
    return header.next() && header.baseOffset() == baseOffset
        ? segment
            .corruption()
            .add(
                new CorruptRange(
                    segment.baseOffset(),
                    baseOffset,
                    header.lastOffset() + 1,
                    batch.position(),
                    batch.position() + batch.size(),
                    false))
        : null;
  }
}
