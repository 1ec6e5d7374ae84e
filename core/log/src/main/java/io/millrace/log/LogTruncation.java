package io.millrace.log;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.tier.LogPrefix;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.FileCopies;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;

/// Cutting a log's end. The order is what matters after a crash: first the stored recovery point
/// goes back, so that recovery looks at all that follows; then the bytes go, so that no old batch
/// is found behind new ones.
///
/// For that the cut has to be durable before anything is appended to the same file. A sync takes
/// all that is kept along, up to [LogFlusher#FULL_FLUSH_BYTES] of it under load, for hundreds of
/// milliseconds in which clients of the partition wait for this replica. So where more than the cut
/// waits for the device, appends go on in a segment of their own: should the old batches come back
/// with the power, the next segment's name tells that they count no more
/// ([io.millrace.log.segment.SegmentRecovery]). The next flush makes both durable.
record LogTruncation(
    StoredLog log, FlushProgress progress, CleanupBounds bounds, PartitionLog owner) {

  void to(long offset) throws IOException {
    log.withSoundIndexes(() -> {
      cut(offset);
      return offset;
    });
  }

  private void cut(long offset) throws IOException {
    if (offset >= log.offsets.end()) {
      // An epoch may have been assigned that no batch followed.
      log.epochs().truncateFromEnd(log.offsets.end());
      return;
    }
    if (offset < log.segments.first().baseOffset()) {
      // A tiered log learns anew from its leader what lies between its start and the offset.
      fullyTo(Math.min(offset, log.offsets.start()));
      return;
    }
    int keep = log.segments.floor(offset);
    Place place = place(log.segments.get(keep), offset);
    owner.removal().listener().beforeTruncation(place.end());
    unshare(log.segments.get(keep));
    log.offsets.beginTruncation();
    lowerPoints(place.end());
    Path mark = markCut(offset);
    log.deleteNow(log.segments.removeFrom(keep + 1));
    Segment active = log.segments.active();
    if (place.position() < active.size()) {
      active.truncateToPosition(place.position(), place.end());
    }
    log.offsets.truncateTo(Math.max(active.indexer().prepareAppends(), active.baseOffset()));
    boolean keepsUnflushed = active.size() > 0 && progress.recoveryPoint() < log.offsets.end();
    if (!keepsUnflushed) {
      active.sync();
    }
    log.damage.truncateTo(log.offsets.end());
    log.epochs().truncateFromEnd(log.offsets.end());
    lowerPoints(log.offsets.end());
    new ProducerRecovery(log).afterTruncation();
    if (keepsUnflushed && !log.tryRoll()) {
      active.sync();
    }
    log.disk.delete(mark);
    log.inventory.update();
  }

  /// The trash or a restored topic may have the same files. The copy comes before the first change,
  /// because it can fail on a full disk.
  private void unshare(Segment segment) throws IOException {
    segment.settleFlush();
    try {
      copyShared(segment);
    } catch (DiskFullException e) {
      if (!owner.removal().listener().releaseTails()) {
        throw e;
      }
      copyShared(segment);
    }
  }

  private void copyShared(Segment segment) throws IOException {
    for (String suffix : LogFiles.SEGMENT) {
      if (FileCopies.unshare(log.disk, segment.path(suffix))) {
        segment.closeFiles();
      }
    }
  }

  /// Where a segment is cut.
  ///
  /// @param end what ends there: a recovery point behind it would promise what is half gone
  private record Place(int position, long end) {}

  /// A batch that spans the offset goes whole, and so does what is corrupt there: nothing in it
  /// tells where its batches begin.
  ///
  /// @throws DamagedBatchException where corruption is in the way, of which nobody knows yet:
  ///   before anything is changed
  private static Place place(Segment segment, long offset) throws IOException {
    CorruptRange corrupt = segment.corruption().atOrBehind(offset);
    if (corrupt != null && corrupt.firstOffset() <= offset) {
      return new Place(corrupt.position(), corrupt.firstOffset());
    }
    SegmentSearch.Found found = segment.search().find(offset);
    if (found == null) {
      return new Place(segment.size(), offset);
    }
    BatchScanner batch = segment.scan(found.position(), BatchHeader.SIZE, false);
    long end = batch.next() ? Math.min(offset, batch.baseOffset()) : offset;
    if (!segment.search().holdsBefore(found.position(), end)) {
      throw new DamagedBatchException(segment.path(LogFiles.LOG), found.position());
    }
    return new Place(found.position(), end);
  }

  /// A file that is there as long as appends could follow a cut that is not durable, so that a
  /// start after a kill knows. By its name every start removes it, Kafka's too.
  private Path markCut(long offset) throws IOException {
    Path mark = LogFiles.file(log.dir(), offset, ".cut" + LogFiles.DELETED);
    log.disk.open(mark).release();
    return mark;
  }

  void fullyTo(long offset) throws IOException {
    owner.removal().listener().beforeTruncation(0);
    log.offsets.beginTruncation();
    lowerPoints(Math.min(offset, log.offsets.start()));
    // A durable start without the id could be taken over by a later topic of the same name.
    SegmentFiles.syncIfPresent(log.disk, log.dir().resolve(LogFiles.PARTITION_METADATA));
    log.deleteNow(log.segments.removeFrom(0));
    log.addSegment(offset);
    log.disk.syncDirectory(log.dir());
    syncNewFolder();
    log.offsets.truncateTo(offset);
    log.offsets.moveStart(offset);
    owner.head().confirm();
    progress.onEmptied();
    log.damage.truncateTo(Long.MIN_VALUE);
    log.epochs().clear();
    log.producers.reset(offset);
    log.snapshots.deleteAbove(-1);
    log.inventory.update();
  }

  /// An empty log gets no flush, yet its end counts as durable. Without its folder it would begin
  /// at 0 again.
  private void syncNewFolder() throws IOException {
    Path parent = log.dir().getParent();
    if (log.folder.needsParentSync() && parent != null) {
      log.disk.syncDirectory(parent);
      log.folder.onParentSynced();
    }
  }

  /// The new segment comes last: a start that finds it also finds the epochs and the producers.
  void behind(LogPrefix prefix) throws IOException {
    long end = prefix.endOffset();
    LeaderEpochs epochs = EpochFile.parse(prefix.epochs()).below(end);
    epochs.truncateFromStart(prefix.logStartOffset());
    fullyTo(prefix.logStartOffset());
    log.epochs().markDirty();
    log.disk.replace(log.dir().resolve(LogFiles.LEADER_EPOCHS), EpochFile.content(epochs, end));
    log.disk.replace(LogFiles.file(log.dir(), end, LogFiles.SNAPSHOT), prefix.producers());
    fullyTo(end);
    log.offsets.moveStart(Math.min(prefix.logStartOffset(), end));
    log.replaceEpochs(epochs);
    log.snapshots.found(end, false);
    try {
      log.snapshots.keepSpare(end);
      for (Path spare : log.snapshots.takeUnsynced()) {
        SegmentFiles.syncIfPresent(log.disk, spare);
      }
      log.disk.syncDirectory(log.dir());
    } catch (ShortageException e) {
      // No segment lies before it that a start would have to delete.
    }
    new ProducerRecovery(log).afterTruncation();
  }

  private void lowerPoints(long offset) throws IOException {
    progress.leaveJournal(log.disk, log.segments);
    log.inventory.invalidate();
    log.folder.onContentChanged();
    progress.truncateTo(offset);
    bounds.truncateTo(offset);
    if (progress.isCheckpointAhead()) {
      log.reports().recoveryPointLowered(owner);
      progress.onCheckpointLowered();
    }
  }
}
