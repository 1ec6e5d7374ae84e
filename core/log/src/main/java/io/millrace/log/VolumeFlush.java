package io.millrace.log;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.journal.ClaimChange;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One log's part in a flush of many, which share the syncs of their [io.millrace.runtime.Volume].
///
/// ```
///  LogFlusher#prepareVolumeFlush                                        under the guard
///  write                             epochs under another name
///     the volume is synced
///  publish                           epochs and claims, while it isCurrent
///     the volume is synced, where any log had such files
///  deleteSuperseded
///  complete, or else discard         while it isCurrent                 under the guard
/// ```
///
/// Other flushes and truncations may come between the steps, but not during one. So it leaves all
/// that the log takes for unsynced as it is, until the end.
public final class VolumeFlush {

  private final StoredLog log;
  private final FlushProgress progress;
  private final @Nullable FlushWrites writes;
  private final long upToOffset;
  private final long firstUndecided;
  private final int truncations;
  private final int fullFlushes;
  private final int snapshotWrites;
  private final int entryChanges;
  private final long activeOffset;
  private final int activeSize;
  private final byte @Nullable [] epochs;

  private final ClaimChange claims;

  VolumeFlush(
      StoredLog log, FlushProgress progress, boolean full, @Nullable LongSupplier claimIds) {
    this.log = log;
    this.progress = progress;
    this.writes = full ? new FlushWrites(log, progress) : null;
    this.upToOffset = log.offsets.end();
    this.firstUndecided = log.firstUndecided();
    this.truncations = log.offsets.truncations();
    this.fullFlushes = full ? progress.beginFullFlush() : progress.fullFlushes();
    this.snapshotWrites = log.snapshots.writes();
    this.entryChanges = log.folder.entryChanges();
    this.activeSize = log.segments.active().size();
    this.activeOffset = log.segments.active().baseOffset();
    this.claims = FlushTicket.prepareClaims(log, progress, claimIds);
    this.epochs =
        full && log.epochs().isDirty(upToOffset)
            ? EpochFile.content(log.epochs(), upToOffset)
            : null;
    if (epochs != null) {
      log.epochs().markDirty();
    }
  }

  /// Whether [#publish] changes files, which then need a second sync.
  public boolean publishes() {
    return epochs != null || !claims.isEmpty();
  }

  public void write() throws IOException {
    if (writes != null) {
      writes.writeAndRelease();
    }
    if (epochs != null) {
      EpochFile.stage(log.disk, log.dir(), epochs);
    }
  }

  /// The segments and the topic id are durable now, as a change of the claim requires.
  public void publish() throws IOException {
    if (epochs != null) {
      EpochFile.publish(log.disk, log.dir(), epochs);
    }
    claims.apply(log.disk, false);
  }

  /// Whether no truncation, other claim or other full flush has overtaken it. Under the guard.
  public boolean isCurrent() {
    return !log.isClosed()
        && truncations == log.offsets.truncations()
        && progress.journaled().isCurrent(claims)
        && (writes == null || fullFlushes == progress.fullFlushes());
  }

  /// Deletes the snapshots that the synced ones replace.
  public void deleteSuperseded() throws IOException {
    if (writes != null) {
      writes.deleteSuperseded();
    }
  }

  /// For a flush that was overtaken after [#publish].
  public void discard() throws IOException {
    claims.discard(log.disk);
  }

  public void complete() {
    log.folder.onVolumeSynced(entryChanges);
    progress.journaled().onChanged(claims);
    progress.journaled().onFlushed(activeOffset, activeSize);
    if (epochs != null && Arrays.equals(epochs, EpochFile.content(log.epochs(), upToOffset))) {
      log.epochs().markClean(upToOffset);
    }
    if (writes != null) {
      writes.complete();
      log.snapshots.onVolumeSynced(snapshotWrites);
    }
    progress.onFlush(upToOffset, firstUndecided, writes != null && writes.hasIndexes());
  }
}
