package io.millrace.log;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.journal.Claim;
import io.millrace.log.segment.Segment;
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
final class LogFlush implements FlushTicket {

  private final Disk disk;
  private final Path dir;
  private final boolean full;

  /// Neither an acknowledgement nor a stop waits for it, so it gives way to the journal's syncs.
  private final boolean inBackground;

  private final long upToOffset;
  private final long firstUndecided;
  private final int truncations;
  private boolean syncFolder;
  private boolean syncParent;
  private final List<DiskFile> files = new ArrayList<>();
  private final List<Path> smallFiles = new ArrayList<>();
  private List<Path> superseded = List.of();
  private byte @Nullable [] epochs;
  private boolean lacksEpochs;

  private final int activeSize;

  // The journal's claim before this flush and after it. One that ends is deleted when its segment
  // is synced.
  private final @Nullable Claim formerClaim;
  private @Nullable Claim claim;

  private LogFlush(LogState log, boolean full, @Nullable Claim claim) {
    this.disk = log.disk;
    this.dir = log.dir;
    this.full = full;
    this.inBackground = full && !log.closed;
    this.upToOffset = log.nextOffset;
    this.firstUndecided = log.firstUndecided();
    this.truncations = log.truncations;
    this.activeSize = log.segments.active().size();
    this.formerClaim = log.journaled.claim();
    this.claim = claim;
    this.syncFolder = log.folderDirty || log.flushUnfinished || changesClaim();
    this.syncParent = log.folderMayVanish();
  }

  /// Takes down what has to be synced. Index entries that wait in memory are written here; where
  /// the disk is full and does not take them, the flush is not a full one.
  ///
  /// @param claimIds null where there is no journal
  static LogFlush prepare(LogState log, boolean wanted, @Nullable LongSupplier claimIds)
      throws IOException {
    boolean full = wanted && writeIndexes(log, false);
    LogFlush flush = new LogFlush(log, full, decideClaim(log, claimIds));
    int first = full ? log.firstUnindexed() : Math.max(0, log.segments.floor(log.recoveryPoint));
    for (int i = first; i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      flush.add(segment.file());
      if (full) {
        for (DiskFile index : segment.indexFiles()) {
          flush.add(index);
        }
        // Open as long as this flush needs them: a node flushes all its logs now and then, and may
        // have more of them than files it may open.
        segment.releaseIndexFiles();
      }
    }
    log.folderDirty = false;
    log.parentDirty = false;
    if (log.metadataUnsynced) {
      flush.smallFiles.add(log.dir.resolve(LogFiles.PARTITION_METADATA));
      log.metadataUnsynced = false;
    }
    if (full) {
      log.fullFlushes++;
      if (log.inventory.takeUnsynced()) {
        flush.smallFiles.add(log.dir.resolve(SegmentManifest.NAME));
      }
      flush.smallFiles.addAll(log.snapshots.takeUnsynced());
      flush.superseded = log.snapshots.forget(log.supersededSnapshots);
      log.supersededSnapshots.clear();
      if (log.epochs.isDirty(log.nextOffset)) {
        flush.epochs = EpochFile.content(log.epochs, log.nextOffset);
        log.epochs.markClean(log.nextOffset);
      }
    }
    log.flushUnfinished = true;
    return flush;
  }

  /// A claim on the active segment stays: the journal may add entries while this flush runs.
  private static @Nullable Claim decideClaim(LogState log, @Nullable LongSupplier claimIds) {
    long active = log.segments.active().baseOffset();
    if (log.closed) {
      return null;
    }
    if (log.journaled.claims(active)) {
      return log.journaled.claim();
    }
    // A segment that a power failure leaves empty could be removed by a cleanup before the replay.
    boolean hasRecords = log.segments.active().size() > 0;
    return claimIds != null && hasRecords && log.config.syncsBeforeAck() && log.damage.isEmpty()
        ? new Claim(log.dir, active, claimIds.getAsLong())
        : null;
  }

  private boolean changesClaim() {
    return !Claim.same(claim, formerClaim);
  }

  @Nullable Claim claim() {
    return claim;
  }

  int activeSize() {
    return activeSize;
  }

  /// Writes the index entries that wait in memory.
  ///
  /// @return false where the disk is full
  static boolean writeIndexes(LogState log, boolean closing) throws IOException {
    try {
      for (int i = log.firstUnindexed(); i < log.segments.count(); i++) {
        log.segments.get(i).writeIndexes(closing && i + 1 == log.segments.count());
      }
      return true;
    } catch (ShortageException e) {
      return false;
    }
  }

  private void add(DiskFile file) {
    file.retain();
    files.add(file);
  }

  @Override
  public long upToOffset() {
    return upToOffset;
  }

  /// Every transaction that began below is decided by a marker that this makes durable.
  long firstUndecided() {
    return firstUndecided;
  }

  boolean isFull() {
    return full;
  }

  /// Whether the full disk did not take the epochs: all else is durable.
  boolean lacksEpochs() {
    return lacksEpochs;
  }

  int truncations() {
    return truncations;
  }

  @Override
  public void skipSyncs() {
    releaseFiles();
    smallFiles.clear();
    syncFolder = changesClaim();
    syncParent = false;
  }

  private void releaseFiles() {
    files.forEach(DiskFile::release);
    files.clear();
  }

  @Override
  public void run() throws IOException {
    try {
      for (DiskFile file : files) {
        if (inBackground) {
          file.writeBack();
        }
        file.sync();
      }
    } finally {
      releaseFiles();
    }
    for (Path file : smallFiles) {
      syncIfThere(disk, file);
    }
    if (epochs != null) {
      try {
        disk.replace(dir.resolve(LogFiles.LEADER_EPOCHS), epochs);
      } catch (ShortageException e) {
        lacksEpochs = true;
      }
    }
    if (changesClaim() && formerClaim != null) {
      formerClaim.delete(disk);
    }
    if (changesClaim() && claim != null) {
      createClaim(claim);
    }
    if (syncFolder || !smallFiles.isEmpty()) {
      disk.syncDirectory(dir);
    }
    for (Path snapshot : superseded) {
      disk.delete(snapshot);
    }
    Path parent = dir.getParent();
    if (syncParent && parent != null) {
      disk.syncDirectory(parent);
    }
  }

  /// On a full disk the log goes on without the journal (J8).
  private void createClaim(Claim fresh) throws IOException {
    try {
      fresh.create(disk);
    } catch (ShortageException e) {
      claim = null;
    }
  }

  /// Retention may have deleted it meanwhile.
  static void syncIfThere(Disk disk, Path path) throws IOException {
    if (disk.exists(path)) {
      DiskFile file = disk.open(path);
      try {
        file.sync();
      } finally {
        file.release();
      }
    }
  }
}
