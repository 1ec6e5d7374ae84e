package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which segments a log may let go, oldest first: those below the log start offset, and with
/// `cleanup.policy=delete` those beyond `retention.bytes` and `retention.ms`. A segment goes only
/// when all of it lies below the high watermark, and the newest never goes while it is empty.
///
/// A tiered log goes by `local.retention.*`, and lets go only of what is copied. Its start stays.
public final class Retention {

  private final StoredLog log;
  private final FlushProgress progress;
  private final CleanupBounds bounds;
  private final PartitionLog owner;
  private final long nowMs;
  private final long highWatermark;

  Retention(
      StoredLog log,
      FlushProgress progress,
      CleanupBounds bounds,
      PartitionLog owner,
      long nowMs,
      long highWatermark) {
    this.log = log;
    this.progress = progress;
    this.bounds = bounds;
    this.owner = owner;
    this.nowMs = nowMs;
    this.highWatermark = highWatermark;
  }

  /// Takes segments out that the settings no longer keep. Their files are renamed at once and are
  /// deleted later, by the caller and off the guard. An active segment that goes is replaced by a
  /// new one first.
  public RetentionResult apply() throws IOException {
    return deleteFirst(raiseStart());
  }

  private RetentionResult deleteFirst(int count) throws IOException {
    RetentionResult result =
        count == 0 ? RetentionResult.nothing(log.offsets.start()) : delete(count);
    reportOldestSegment();
    return result;
  }

  /// A deletion that waits for a sync.
  ///
  /// @param endOffset the segments below it are deleted
  /// @param needsFlush whether a full flush must make the next offset of an emptied log durable, or
  ///   end the journal's claims on those segments
  public record Announcement(long endOffset, boolean needsFlush) {}

  /// The first half of [#apply], so that [RemovalListener#sync] can precede the deletion.
  public Announcement announce() throws IOException {
    int count = raiseStart();
    if (count == 0) {
      return new Announcement(baseOf(0), false);
    }
    owner.removal().listener().beforeDeletion(baseOf(count));
    long end = baseOf(count);
    return new Announcement(
        end, recordEndIfEmptyFrom(end) || progress.journaled().hasClaimBelow(end));
  }

  /// The second half of [#apply]. It deletes nothing that the sync has not covered, and less if the
  /// log has changed meanwhile.
  public RetentionResult complete(Announcement announced) throws IOException {
    int count = log.damage.isEmpty() ? below(announced.endOffset) : 0;
    return deleteFirst(
        log.config().tier().enabled()
            ? copiedAmong(count, owner.tierable().compactedPrefix())
            : Math.min(count, below(log.offsets.start())));
  }

  /// Until the next checkpoint, only the name of an empty file would have the next offset.
  private boolean recordEndIfEmptyFrom(long offset) throws IOException {
    if (offset != log.offsets.end() || !log.inventory.isReplica()) {
      return false;
    }
    if (log.config().tier().enabled()) {
      log.snapshots.renewSpare(offset);
    } else {
      log.snapshots.markExpired(offset);
    }
    return true;
  }

  /// @return the number of segments to delete
  private int raiseStart() throws IOException {
    int count = log.damage.isEmpty() ? deletableSegments() : 0;
    if (count == log.segments.count() && !log.tryRollForDeletion()) {
      count--;
    }
    if (log.config().tier().enabled()) {
      count = copiedAmong(count, owner.tierable().compactedPrefix());
    } else if (count > 0 || !owner.head().isStartInferred()) {
      owner
          .removal()
          .raiseStart(log.segments.get(count).baseOffset(), highWatermark, StartReason.RETENTION);
    }
    return count;
  }

  /// Only where [#beyondAge] reads its timestamp too. Tiered storage reports for its logs.
  private void reportOldestSegment() throws IOException {
    LogConfig config = log.config();
    if (config.tier().enabled() || !config.delete() || config.retentionMs() < 0) {
      return;
    }
    boolean isActive = log.segments.count() == 1;
    if (isActive && log.segments.get(0).size() == 0) {
      log.onOldestSegment(0, -1);
    } else if (log.damage.isEmpty() && highWatermark > log.offsets.start()) {
      log.onOldestSegment(isActive ? Long.MAX_VALUE : baseOf(1), retentionTimestamp(0));
    }
  }

  /// Precedes [#apply], and rolls an active segment that it would delete.
  ///
  /// @return the end of the deletable segments, if snapshots, the trash or the log must be synced
  ///   before [#apply]; otherwise -1. [LogFlusher#prepareSnapshots] writes snapshots without the
  ///   guard
  public long begin() throws IOException {
    int count = log.damage.isEmpty() ? deletableSegments() : 0;
    // A full disk needs a roll without complete indexes, which only the deleting step may make.
    if (count == 0 || (count == log.segments.count() && !log.tryRoll())) {
      return -1;
    }
    long end = log.segments.get(count).baseOffset();
    return log.snapshots.pending().areNeededAt(end) || needsAnnouncement(end) ? end : -1;
  }

  /// Whether a sync must precede the deletion of the segments below this offset. With write
  /// caching, the journal still claims those that got transaction markers.
  public boolean needsAnnouncement(long endOffset) {
    return log.config().syncsBeforeAck() || progress.journaled().hasClaimBelow(endOffset);
  }

  /// Lowers the high watermark for [#apply] to the first segment that needs a [RecordTimeCheck].
  public long verifiedLimit() throws IOException {
    Segment unverified = firstUnverified();
    return unverified == null ? highWatermark : unverified.baseOffset();
  }

  /// The next step that raises [#verifiedLimit]; null if none is needed.
  public @Nullable RecordTimeCheck beginRecordTimeCheck() throws IOException {
    Segment unverified = firstUnverified();
    return unverified == null || !log.inventory.verify(unverified)
        ? null
        : new RecordTimeCheck(log, unverified);
  }

  /// How many of the first segments go.
  private int deletableSegments() throws IOException {
    boolean tiered = log.config().tier().enabled();
    int count = below(Math.max(log.offsets.start(), tiered ? bounds.supersededBelow() : 0));
    if (log.config().delete() || tiered) {
      count = Math.max(count, beyondSize());
      count = Math.max(count, beyondAge(count));
    }
    return count;
  }

  /// The first segment that would go by its age alone, and needs a [RecordTimeCheck] before that.
  private @Nullable Segment firstUnverified() throws IOException {
    if (log.isClosed()
        || !log.damage.isEmpty()
        || !log.config().delete()
        || log.config().tier().enabled()) {
      return null;
    }
    int from = Math.max(below(log.offsets.start()), beyondSize());
    for (int i = from, end = beyondAge(from); i < end; i++) {
      if (RecordTimeCheck.isNeeded(log, log.segments.get(i), nowMs)) {
        return log.segments.get(i);
      }
    }
    return null;
  }

  /// How many of the first `wanted` segments a tiered log can do without.
  ///
  /// @param prefix is deleted whole or not at all; null if it is not known yet
  private int copiedAmong(int wanted, @Nullable CompactedPrefix prefix) throws IOException {
    int deleted = Math.min(wanted, below(log.offsets.start()));
    long lowestStart = prefix == null ? Long.MAX_VALUE : prefix.endOffset();
    try {
      for (int count = Math.min(wanted, below(bounds.copiedBelow()));
          count > deleted && baseOf(count) >= lowestStart;
          count--) {
        if (canBeginAt(count) && log.snapshots.keepSpare(baseOf(count))) {
          return count;
        }
      }
    } catch (ShortageException e) {
      if (baseOf(1) >= lowestStart && mayDropOneWithoutSpare()) {
        return Math.max(1, deleted);
      }
    }
    return deleted;
  }

  /// Whether a start finds the epochs and producers of all that lies before the segment.
  private boolean canBeginAt(int index) {
    return log.snapshots.has(baseOf(index))
        && progress.indexedPoint() >= Math.min(baseOf(index) + 1, log.offsets.end());
  }

  /// Without a spare, no start can finish a deletion that a crash has cut short. So a full disk
  /// loses one segment at a time: a start finds it or not, and has a snapshot for either case.
  private boolean mayDropOneWithoutSpare() throws IOException {
    return !log.folder.needsSync() && canBeginAt(1) && log.snapshots.isSound(baseOf(1));
  }

  private long baseOf(int index) {
    return log.segments.get(index).baseOffset();
  }

  private int below(long offset) {
    int count = 0;
    // The end of a segment is the next one's base: the active one never qualifies.
    while (count + 1 < log.segments.count()
        && log.segments.get(count + 1).baseOffset() <= offset
        && mayGo(count)) {
      count++;
    }
    return count;
  }

  private int beyondSize() {
    long bound = log.config().localRetentionBytes();
    if (bound < 0) {
      return 0;
    }
    long excess = log.segments.size() - bound;
    int count = 0;
    while (count < log.segments.count()
        && excess - log.segments.get(count).size() >= 0
        && mayGo(count)) {
      excess -= log.segments.get(count).size();
      count++;
    }
    return count;
  }

  private int beyondAge(int from) throws IOException {
    long bound = log.config().localRetentionMs();
    int count = from;
    // The age comes last: that of an empty segment needs its file, which may have been removed.
    while (bound >= 0
        && count < log.segments.count()
        && mayGo(count)
        && nowMs - localTimestamp(count) > bound) {
      count++;
    }
    return count;
  }

  /// A tiered log keeps its records remotely, so a future timestamp need not fill its disk.
  private long localTimestamp(int index) throws IOException {
    long timestampMs = retentionTimestamp(index);
    return log.config().tier().enabled() && timestampMs > log.nowMs()
        ? log.segments.get(index).modifiedMs()
        : timestampMs;
  }

  /// An incomplete segment may lack its newest timestamps, so it expires with the next one.
  private long retentionTimestamp(int index) throws IOException {
    return log.inventory.isIncomplete(baseOf(index)) && index + 1 < log.segments.count()
        ? retentionTimestamp(index + 1)
        : log.retentionTimestamp(log.segments.get(index));
  }

  private boolean mayGo(int index) {
    LogSegments segments = log.segments;
    boolean activeAndEmpty = index + 1 == segments.count() && segments.get(index).size() == 0;
    return !activeAndEmpty && highWatermark >= segments.endOffset(index, log.offsets.end());
  }

  /// Takes the first `count` segments out of the log; there must be one left.
  private RetentionResult delete(int count) throws IOException {
    Invariant.check(
        baseOf(count) <= Math.max(log.offsets.start(), bounds.copiedBelow()),
        "%s: segments below %d are deleted, but the log starts at %d and is copied below %d",
        log.dir(),
        baseOf(count),
        log.offsets.start(),
        bounds.copiedBelow());
    if (log.snapshots.pending().areNeededAt(baseOf(count))) {
      log.snapshots.pending().writeNow();
    }
    progress.journaled().beforeDeletion(log.disk, log.segments, baseOf(count));
    owner.removal().listener().beforeDeletion(baseOf(count));
    log.usage.markActive();
    List<Path> files = new ArrayList<>();
    long bytes = 0;
    log.inventory.invalidate();
    for (Segment segment : log.segments.removeFirst(count)) {
      bytes += segment.size();
      files.addAll(segment.markDeleted());
    }
    recordEndIfEmptyFrom(baseOf(0));
    dropSnapshotsBelow(Math.min(baseOf(0), Math.max(0, log.snapshots.latest())));
    log.folder.onEntriesChanged();
    log.inventory.update();
    return new RetentionResult(count, bytes, files, log.offsets.start());
  }

  /// The snapshot at a segment's base serves to rebuild the state of that segment only. Where a
  /// tiered log has no spare, the segment may come back until the folder is synced.
  private void dropSnapshotsBelow(long offset) throws IOException {
    if (log.localStartOffset() > log.offsets.start() && log.snapshots.latestSpare() != offset) {
      log.snapshots.pending().supersede(log.snapshots.offsets().headSet(offset));
    } else {
      log.snapshots.deleteBelow(offset);
    }
  }
}
