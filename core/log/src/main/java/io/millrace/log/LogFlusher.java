package io.millrace.log;

import io.millrace.log.journal.Extent;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.log.writeback.WriteBack;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Prepares and completes the flushes of one log, under its guard. The I/O between the two steps
/// runs without the guard, so they declare no [IOException].
public final class LogFlusher {

  /// Unflushed bytes from which on a full flush is due: bounds what recovery has to walk.
  static final long FULL_FLUSH_BYTES = 128L << 20;

  private final StoredLog log;
  private final FlushProgress progress;

  LogFlusher(StoredLog log, FlushProgress progress) {
    this.log = log;
    this.progress = progress;
  }

  /// Records appended and not flushed.
  public long unflushedMessages() {
    return progress.unflushedMessages();
  }

  /// When the log was last flushed, or opened.
  public long lastFlushedMs() {
    return progress.lastFlushedMs();
  }

  /// Whether a full flush would move the checkpoint.
  public boolean needsFullFlush() {
    return progress.indexedPoint() < logEndOffset() || log.epochs().isDirty(logEndOffset());
  }

  /// Whether a segment waits to be flushed that takes no more appends, or much of the active one,
  /// or a producer snapshot or its spare.
  public boolean fullFlushDue() {
    return (progress.indexedPoint() < logEndOffset()
            && progress.indexedPoint() < log.segments.active().baseOffset())
        || progress.bytesSinceFullFlush() >= FULL_FLUSH_BYTES
        || log.snapshots.pending().hasStaged()
        || log.snapshots.hasUnsyncedSpare();
  }

  /// Whether a full flush would only shorten recovery. The first one of a segment or a leader epoch
  /// also records it, which retention and the detection of lost files rely on.
  public boolean canDeferFullFlush() {
    return progress.indexedPoint() > log.segments.active().baseOffset()
        && !log.epochs().isDirty(logEndOffset());
  }

  public long bytesSinceFullFlush() {
    return progress.bytesSinceFullFlush();
  }

  /// Whether the next flush has to sync the log directory, because the folder is new.
  public boolean hasUnsyncedFolderEntry() {
    return log.folder.isParentDirty();
  }

  /// The log directory was synced after this log was created.
  public void onFolderEntrySynced() {
    log.folder.onParentSynced();
  }

  /// The writes of the snapshots that wait for a full flush. No flush may run at the same time.
  public List<DeferredWrite> prepareSnapshots() {
    return log.snapshots.pending().prepareStaged();
  }

  /// What to sync so that everything appended so far is durable.
  ///
  /// @param full also indexes, epochs and producer state, so that the checkpoint follows; otherwise
  ///   only what an acknowledgement needs. One full flush at a time.
  public FlushTicket prepareFlush(boolean full) {
    return prepareFlush(full, null);
  }

  /// The same in a directory that has a journal, which may take what is appended afterwards.
  public FlushTicket prepareFlush(boolean full, @Nullable LongSupplier claimIds) {
    return FlushTicket.prepare(log, progress, full, claimIds);
  }

  /// The same where the caller syncs the whole volume.
  public VolumeFlush prepareVolumeFlush(boolean full, @Nullable LongSupplier claimIds) {
    return new VolumeFlush(log, progress, full, claimIds);
  }

  /// Shortens the next flush.
  public WriteBack prepareWriteBack() {
    return new WriteBack(log.isClosed() ? null : log.segments.active().retainOpenFile());
  }

  /// Moves the recovery point after the flush has run. Tickets may be completed in any order.
  public void completeFlush(FlushTicket flush) {
    log.folder.onFlush();
    flush.completeWrites();
    if (flush.lacksEpochs()) {
      log.epochs().markDirty();
    }
    progress.journaled().onChanged(flush.claims());
    if (flush.truncations() != log.offsets.truncations()) {
      return;
    }
    progress.journaled().onFlushed(flush.activeOffset(), flush.activeSize());
    progress.onFlush(
        flush.upToOffset(), flush.firstUndecided(), flush.isFull() && !flush.lacksEpochs());
  }

  /// The batches that the journal has to take next; null if they need a flush.
  public @Nullable Extent unjournaled() throws IOException {
    return log.isClosed() || log.folder.blocksJournal()
        ? null
        : progress.journaled().uncovered(log.segments, logEndOffset());
  }

  /// Whether the next append would wait for a flush, which could be made now instead.
  public boolean lacksClaims() {
    return progress.awaitsSyncs(log.config()) && progress.journaled().needsFlush();
  }

  /// Moves the durable end after the journal was synced.
  public void onJournaled(Extent extent) {
    progress.onJournaled(extent);
  }

  /// Begins to close the log, which then refuses appends and reads.
  ///
  /// @param syncParent false where the caller makes the folder's own entry durable
  /// @return the flush to run before [PartitionLog#endClose]; null if the files are unchanged since
  ///   the last clean shutdown
  public @Nullable FlushTicket beginClose(boolean syncParent) throws IOException {
    FlushTicket last = null;
    log.markClosed();
    if (!isAsLeft()) {
      if (!syncParent) {
        log.folder.onParentSynced();
      }
      log.segments.active().endTimeIndex();
      last = prepareFlush(true);
    } else if (progress.journaled().hasClaims()) {
      last = prepareFlush(false);
    }
    return last;
  }

  private boolean isAsLeft() {
    return log.folder.isUnchanged()
        && !log.epochs().isDirty(logEndOffset())
        && log.snapshots.pending().isEmpty()
        && (logEndOffset() == 0 || log.snapshots.has(logEndOffset()));
  }

  private long logEndOffset() {
    return log.offsets.end();
  }
}
