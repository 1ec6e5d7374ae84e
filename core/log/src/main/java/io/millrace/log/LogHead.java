package io.millrace.log;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/// Tracks a log start offset that was only inferred from the first segment's name. The earlier
/// segments may have been lost, which only another replica can show. Used under the log's guard.
///
/// An inferred offset is not checkpointed. The manifest and the leader epochs do adopt it, so a
/// marker file tells later starts to ignore them.
public final class LogHead {

  private static final String MARKER = LogFiles.noteName("head");

  private final StoredLog log;

  /// Records below this offset are known to be deleted on purpose.
  private long deletedBelow;

  /// -1 for none.
  private long inferredStart = -1;

  private boolean marked;

  LogHead(StoredLog log) {
    this.log = log;
  }

  /// Reads the evidence of deletions, before recovery changes it. The checkpoint is not enough: it
  /// lags behind retention, and Kafka omits a start offset at a segment boundary.
  void load(Set<String> names, LogOpenState stored, FolderCleanup cleanup) throws IOException {
    marked = names.contains(MARKER);
    deletedBelow = Math.max(stored.logStartOffset(), log.snapshots.latestSpare());
    if (log.config().tier().enabled() && !log.segments.isEmpty()) {
      findOrphanedIndexes(names, cleanup);
    }
    if (marked && log.segments.count() > 1) {
      findPlaceholder();
    }
    if (marked || log.segments.isEmpty()) {
      return;
    }
    long first = log.segments.first().baseOffset();
    // Compaction marks the segments that it replaces as deleted too.
    boolean neverCompacted = !log.config().compact() && stored.compactedBelow() == 0;
    if (log.inventory.listedStart() >= 0) {
      onDeletedBelow(log.inventory.listedStart());
    } else if (neverCompacted && cleanup.lastDeletedSegmentBelow(first) >= 0) {
      onDeletedBelow(first);
    } else {
      onDeletedBelow(log.epochs().earliestStartOffset());
    }
  }

  /// Start offsets do not show that a tiered log lacks a local segment, but its remaining indexes
  /// do.
  private void findOrphanedIndexes(Set<String> names, FolderCleanup cleanup) throws IOException {
    long end = log.segments.first().baseOffset();
    if (end <= deletedBelow) {
      return;
    }
    // An interrupted deletion leaves indexes too, but none above the segment that it reached.
    long lastDeleted = cleanup.lastDeletedSegmentBelow(end);
    long base =
        names.stream()
            .filter(name -> LogFiles.is(name, LogFiles.OFFSET_INDEX))
            .mapToLong(LogFiles::offsetOf)
            .filter(offset -> offset > lastDeleted)
            .filter(offset -> offset >= Math.max(placeholderBase(end), log.snapshots.latestSpare()))
            .filter(offset -> names.contains(LogFiles.name(offset, LogFiles.TIME_INDEX)))
            .min()
            .orElse(end);
    if (base < end) {
      log.inventory.addLostHead(base, end);
    }
  }

  /// A crash can leave the segment that [#extendTo] has added without its manifest entry.
  private void findPlaceholder() throws IOException {
    Segment first = log.segments.first();
    long end = log.segments.get(1).baseOffset();
    if (first.size() < BatchHeader.SIZE
        && first.baseOffset() == placeholderBase(end)
        && !log.inventory.isIncomplete(first.baseOffset())) {
      log.inventory.addLostHead(first.baseOffset(), end);
    }
  }

  /// The lost segment's base offset is unknown, and a batch may span the log start offset.
  private static long placeholderBase(long endOffset) {
    return Math.max(0, endOffset - Integer.MAX_VALUE);
  }

  /// Recovery has set the start offset of an untiered log. Blocks.
  void onStartFound() throws IOException {
    if (log.offsets.start() <= deletedBelow || !log.inventory.isReplica()) {
      return;
    }
    inferredStart = log.offsets.start();
    log.folder.requireConfirmation();
    marked = true;
    log.folder.onEntriesChanged();
    try {
      log.disk.overwrite(log.dir().resolve(MARKER), "INFERRED".getBytes(StandardCharsets.UTF_8));
      log.disk.syncDirectory(log.dir());
    } catch (ShortageException _) {
      // The log must open on a full disk too.
    }
  }

  void onDeletedBelow(long offset) {
    deletedBelow = Math.max(deletedBelow, offset);
  }

  public boolean isStartInferred() {
    return inferredStart == log.offsets.start() && deletedBelow < inferredStart;
  }

  /// A tiered log may begin before its first segment, so it needs no inferred offset. Its leader
  /// searches the store and the other replicas for the earlier records, as it does after a restart.
  void onConfigChanged() {
    if (log.config().tier().enabled() && isStartInferred()) {
      log.offsets.moveStart(deletedBelow);
      inferredStart = -1;
    }
  }

  /// The log start offset to checkpoint.
  public long confirmedStart() {
    return isStartInferred() ? deletedBelow : log.offsets.start();
  }

  /// Accepts the current log start offset.
  public void confirm() {
    inferredStart = -1;
  }

  /// Lowers an inferred start offset to that of another replica. The missing offsets become an
  /// incomplete segment, which is then repaired. Blocks.
  public void extendTo(long replicaStart) throws IOException {
    long end = log.offsets.start();
    long base = placeholderBase(end);
    log.inventory.addLostHead(base, end);
    log.offsets.moveStart(Math.max(base, Math.max(deletedBelow, replicaStart)));
    confirm();
    onHeadAdded(base, end);
  }

  /// The same for the local start of a tiered log. Blocks.
  ///
  /// @param offset the log start offset, or the first offset of a batch
  void extendLocalTo(long offset, CleanupBounds bounds) throws IOException {
    long end = log.localStartOffset();
    long base = offset == log.offsets.start() ? placeholderBase(end) : offset;
    // The next start would take the spare for a sign of local retention, and delete the segment.
    log.snapshots.deleteSpare(end);
    log.disk.syncDirectory(log.dir());
    bounds.onRemoteLoss(base);
    log.inventory.addLostHead(base, end);
    onHeadAdded(base, end);
  }

  private void onHeadAdded(long base, long end) throws IOException {
    log.snapshots.pending().writeNow();
    if (!log.snapshots.has(end)) {
      // Producer state may have been rebuilt without the lost batches. The repair replays the log.
      Segment lost = log.segments.first();
      log.damage.add(lost, List.copyOf(lost.corruption().ranges()));
      log.snapshots.deleteAbove(base);
    }
    log.inventory.update();
  }

  public void removeObsoleteMarker() throws IOException {
    if (marked && !isStartInferred() && log.inventory.isComplete() && !log.isClosed()) {
      log.disk.delete(log.dir().resolve(MARKER));
      marked = false;
    }
  }
}
