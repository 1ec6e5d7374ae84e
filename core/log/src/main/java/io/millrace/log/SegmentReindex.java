package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentView;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The last step in restoring an incomplete segment: rebuilds its three indexes from the batches.
/// [#build] runs without the log's guard, the other methods under it.
public final class SegmentReindex {

  private final StoredLog log;
  private final long baseOffset;
  private final Path batches;
  private final IndexRepair indexes;
  private final ProducerRepair producers;
  private final LeaderEpochs epochs = new LeaderEpochs();

  /// The segment, if the log's leader epochs do not reach back to it.
  private final @Nullable SegmentView withoutEpochs;

  private boolean built;

  private SegmentReindex(
      StoredLog log, Segment segment, IndexRepair indexes, ProducerRepair producers) {
    this.log = log;
    this.baseOffset = segment.baseOffset();
    this.batches = segment.path(LogFiles.LOG);
    this.indexes = indexes;
    this.producers = producers;
    this.withoutEpochs =
        segment == log.segments.first() && log.epochs().epochForOffset(log.offsets.start()) < 0
            ? new SegmentView(log.disk, segment, log.endOffset(0))
            : null;
  }

  /// Null while batches are unreadable between the preceding producer snapshot and the segment's
  /// end.
  static @Nullable SegmentReindex begin(StoredLog log, long baseOffset) throws IOException {
    for (long offset : List.copyOf(log.snapshots.offsets())) {
      if (!log.disk.exists(LogFiles.file(log.dir(), offset, LogFiles.SNAPSHOT))) {
        log.snapshots.delete(offset);
      }
    }
    int index = log.segments.floor(baseOffset);
    NavigableSet<Long> snapshots =
        log.snapshots.offsets().subSet(log.segments.first().baseOffset(), true, baseOffset, true);
    for (int i = snapshots.isEmpty() ? 0 : log.segments.floor(snapshots.last()); i <= index; i++) {
      if (log.segments.get(i).corruption().atOrBehind(log.offsets.start()) != null) {
        return null;
      }
    }
    Segment segment = log.segments.get(index);
    IndexRepair indexes = IndexRepair.begin(log, segment, Workshop.DAMAGE);
    long endOffset = log.endOffset(index);
    return indexes == null
        ? null
        : new SegmentReindex(log, segment, indexes, new ProducerRepair(log, endOffset, snapshots));
  }

  /// Blocks.
  public void build() throws IOException {
    DiskFile file;
    try {
      producers.build();
      if (withoutEpochs != null) {
        withoutEpochs.walk(baseOffset, this::noteEpoch);
      }
      file = log.disk.openForRead(batches);
    } catch (NoSuchFileException _) {
      // Retention has deleted a segment in the meantime.
      return;
    }
    try {
      for (AbortedTransaction aborted : producers.aborted()) {
        if (aborted.lastOffset() >= baseOffset) {
          indexes.addAborted(aborted);
        }
      }
      indexes.build(file);
      built = true;
    } finally {
      file.release();
    }
  }

  private void noteEpoch(BatchScanner batch) {
    if (batch.leaderEpoch() > epochs.latestEpoch()) {
      epochs.assign(batch.leaderEpoch(), batch.baseOffset());
    }
  }

  /// @return false if the log has changed, and the segment is still incomplete
  public boolean finish() throws IOException {
    if (!built || !indexes.finish()) {
      return false;
    }
    epochs.forEach(log.epochs()::insert);
    log.epochs().truncateFromStart(log.offsets.start());
    log.inventory.onRestored(baseOffset);
    return true;
  }
}
