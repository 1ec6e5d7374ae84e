package io.millrace.log;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.journal.ClaimChange;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A flush of one log. Holds references to the files that it syncs, so that segments may be rolled,
/// cut or deleted while it runs.
///
/// [LogFlusher] prepares and completes it under the log's guard. It runs without the guard.
public final class FlushTicket {

  private final Disk disk;
  private final Path dir;

  /// Null unless it is a full flush.
  private final @Nullable FlushWrites writes;

  /// Neither an acknowledgement nor a stop waits for it, so it gives way to the journal's syncs.
  private final boolean inBackground;

  private final long upToOffset;
  private final long firstUndecided;
  private final int truncations;
  private boolean syncFolder;
  private boolean syncParent;
  private final List<DiskFile> files = new ArrayList<>();
  private final List<Path> closedFiles = new ArrayList<>();
  private final List<Path> smallFiles = new ArrayList<>();
  private boolean skipsSyncs;
  private byte @Nullable [] epochs;
  private boolean stagedEpochs;
  private boolean lacksEpochs;

  private final long activeOffset;
  private final int activeSize;
  private final ClaimChange claims;

  private FlushTicket(StoredLog log, @Nullable FlushWrites writes, ClaimChange claims) {
    this.disk = log.disk;
    this.dir = log.dir();
    this.writes = writes;
    this.inBackground = writes != null && !log.isClosed();
    this.upToOffset = log.offsets.end();
    this.firstUndecided = log.firstUndecided();
    this.truncations = log.offsets.truncations();
    this.activeSize = log.segments.active().size();
    this.activeOffset = log.segments.active().baseOffset();
    this.claims = claims;
    this.syncFolder = log.folder.needsSync() || changesClaim();
    this.syncParent = log.folder.needsParentSync();
  }

  /// Takes down what has to be written and synced. Makes no disk call.
  ///
  /// @param claimIds null where there is no journal
  static FlushTicket prepare(
      StoredLog log, FlushProgress progress, boolean full, @Nullable LongSupplier claimIds) {
    FlushWrites writes = full ? new FlushWrites(log, progress) : null;
    FlushTicket flush = new FlushTicket(log, writes, prepareClaims(log, progress, claimIds));
    int first =
        full
            ? progress.firstUnindexed(log.segments)
            : log.segments.floorOrFirst(progress.recoveryPoint());
    for (int i = first; i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      if (segment.retainOpenFile() instanceof DiskFile open) {
        flush.files.add(open);
      } else {
        flush.closedFiles.add(segment.path(LogFiles.LOG));
      }
    }
    log.folder.beginFlush(flush.smallFiles);
    if (full) {
      progress.beginFullFlush();
      if (log.inventory.takeUnsynced()) {
        flush.smallFiles.add(log.dir().resolve(SegmentManifest.NAME));
      }
      flush.smallFiles.addAll(log.snapshots.takeUnsynced());
      if (log.epochs().isDirty(log.offsets.end())) {
        flush.epochs = EpochFile.content(log.epochs(), log.offsets.end());
        log.epochs().markClean(log.offsets.end());
      }
    }
    return flush;
  }

  static ClaimChange prepareClaims(
      StoredLog log, FlushProgress progress, @Nullable LongSupplier claimIds) {
    boolean usesJournal = progress.awaitsSyncs(log.config()) && log.damage.isEmpty();
    return log.isClosed()
        ? progress.journaled().prepareClose()
        : progress
            .journaled()
            .prepareChange(
                log.dir(), log.segments.active().baseOffset(), usesJournal ? claimIds : null);
  }

  /// Whether [#run] changes names in the folder even after [#skipSyncs].
  public boolean publishes() {
    return stagedEpochs || changesClaim();
  }

  private boolean changesClaim() {
    return !claims.isEmpty();
  }

  ClaimChange claims() {
    return claims;
  }

  long activeOffset() {
    return activeOffset;
  }

  int activeSize() {
    return activeSize;
  }

  /// Under the guard, after [#run].
  void completeWrites() {
    if (writes != null) {
      writes.complete();
    }
  }

  /// Everything below is durable once [#run] has returned.
  public long upToOffset() {
    return upToOffset;
  }

  /// Every transaction that began below is decided by a marker that this makes durable.
  long firstUndecided() {
    return firstUndecided;
  }

  /// Whether it has made the indexes durable too.
  boolean isFull() {
    return writes != null && writes.hasIndexes();
  }

  /// Whether the full disk did not take the epochs: all else is durable.
  boolean lacksEpochs() {
    return lacksEpochs;
  }

  int truncations() {
    return truncations;
  }

  /// Writes indexes, snapshots and epochs ahead of [#run], so that a sync of the volume covers
  /// them. Blocks.
  public void write() throws IOException {
    if (writes != null) {
      writes.writeAndRelease();
    }
    if (epochs != null) {
      try {
        EpochFile.stage(disk, dir, epochs);
        stagedEpochs = true;
      } catch (ShortageException _) {
        // run() tries again.
      }
    }
  }

  /// Lets go of what was written so far: its volume was synced since, or the log is deleted. [#run]
  /// then syncs only what it writes itself. The caller makes the result durable if it [#publishes].
  public void skipSyncs() {
    skipsSyncs = true;
    releaseFiles();
    closedFiles.clear();
    smallFiles.clear();
    syncFolder = false;
    syncParent = false;
  }

  private void releaseFiles() {
    files.forEach(DiskFile::release);
    files.clear();
    if (writes != null) {
      writes.releaseFiles();
    }
  }

  /// Waits for the device. Runs at most once; a failure takes the log directory offline.
  public void run() throws IOException {
    FlushWrites unsynced = skipsSyncs ? null : writes;
    try {
      if (unsynced != null) {
        unsynced.write();
      }
      for (DiskFile file : files) {
        if (inBackground) {
          file.writeBack();
        }
        file.sync();
      }
      for (Path file : closedFiles) {
        SegmentFiles.syncIfPresent(disk, file);
      }
      if (unsynced != null && unsynced.hasIndexes()) {
        unsynced.syncIndexes();
      }
    } finally {
      releaseFiles();
    }
    for (Path file : smallFiles) {
      SegmentFiles.syncIfPresent(disk, file);
    }
    if (epochs != null && stagedEpochs && skipsSyncs) {
      EpochFile.publish(disk, dir, epochs);
    } else if (epochs != null) {
      try {
        disk.replace(dir.resolve(LogFiles.LEADER_EPOCHS), epochs);
      } catch (ShortageException e) {
        lacksEpochs = true;
      }
    }
    // Replacing the epochs has synced the folder.
    boolean folderSynced = epochs != null && !lacksEpochs && !changesClaim();
    claims.apply(disk, true);
    if ((syncFolder || !smallFiles.isEmpty()) && !folderSynced) {
      disk.syncDirectory(dir);
    }
    if (writes != null) {
      writes.deleteSuperseded();
    }
    Path parent = dir.getParent();
    if (syncParent && parent != null) {
      disk.syncDirectory(parent);
    }
  }
}
