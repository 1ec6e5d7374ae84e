package io.millrace.log;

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
final class Retention {

  private final LogState log;
  private final long nowMs;
  private final long highWatermark;

  Retention(LogState log, long nowMs, long highWatermark) {
    this.log = log;
    this.nowMs = nowMs;
    this.highWatermark = highWatermark;
  }

  /// How many of the first segments go.
  int deletableSegments() throws IOException {
    boolean tiered = log.config.tier().enabled();
    int count = below(Math.max(log.logStartOffset, tiered ? log.supersededBelow : 0));
    if (log.config.delete() || tiered) {
      count = Math.max(count, beyondSize());
      count = Math.max(count, beyondAge(count));
    }
    return count;
  }

  /// The first segment that would go by its age alone, and needs a [RecordTimeCheck] before that.
  @Nullable Segment firstUnverified() throws IOException {
    if (log.closed
        || !log.damage.isEmpty()
        || !log.config.delete()
        || log.config.tier().enabled()) {
      return null;
    }
    int from = Math.max(below(log.logStartOffset), beyondSize());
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
  int copiedAmong(int wanted, @Nullable CompactedPrefix prefix) throws IOException {
    int deleted = Math.min(wanted, below(log.logStartOffset));
    long lowestStart = prefix == null ? Long.MAX_VALUE : prefix.endOffset();
    try {
      for (int count = Math.min(wanted, below(log.copiedBelow));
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
        && log.indexedPoint >= Math.min(baseOf(index) + 1, log.nextOffset);
  }

  /// Without a spare, no start can finish a deletion that a crash has cut short. So a full disk
  /// loses one segment at a time: a start finds it or not, and has a snapshot for either case.
  private boolean mayDropOneWithoutSpare() throws IOException {
    return !log.folderDirty
        && !log.flushUnfinished
        && canBeginAt(1)
        && log.snapshots.isSound(baseOf(1));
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
    long bound = log.config.localRetentionBytes();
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
    long bound = log.config.localRetentionMs();
    int count = from;
    // The age comes last: that of an empty segment needs its file, which may have been removed.
    while (bound >= 0
        && count < log.segments.count()
        && mayGo(count)
        && nowMs - retentionTimestamp(count) > bound) {
      count++;
    }
    return count;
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
    return !activeAndEmpty && highWatermark >= segments.endOffset(index, log.nextOffset);
  }

  /// Takes the first `count` segments out of the log; there must be one left.
  RetentionResult delete(int count) throws IOException {
    Invariant.check(
        baseOf(count) <= Math.max(log.logStartOffset, log.copiedBelow),
        "%s: segments below %d are deleted, but the log starts at %d and is copied below %d",
        log.dir,
        baseOf(count),
        log.logStartOffset,
        log.copiedBelow);
    if (log.snapshots.pending().areNeededAt(baseOf(count))) {
      log.snapshots.pending().writeNow();
    }
    log.removals.beforeDeletion(baseOf(count));
    log.usage.markActive();
    List<Path> files = new ArrayList<>();
    long bytes = 0;
    log.inventory.invalidate();
    for (Segment segment : log.segments.removeFirst(count)) {
      bytes += segment.size();
      files.addAll(segment.markDeleted());
    }
    if (baseOf(0) == log.nextOffset && log.inventory.isReplica()) {
      // Until the next checkpoint, only the name of an empty file would have the next offset.
      if (log.config.tier().enabled()) {
        log.snapshots.renewSpare(log.nextOffset);
      } else {
        log.snapshots.markExpired(log.nextOffset);
      }
    }
    dropSnapshotsBelow(Math.min(baseOf(0), Math.max(0, log.snapshots.latest())));
    log.folderDirty = true;
    log.asLeft = false;
    log.inventory.update();
    return new RetentionResult(count, bytes, files, log.logStartOffset);
  }

  /// The snapshot at a segment's base serves to rebuild the state of that segment only. Where a
  /// tiered log has no spare, the segment may come back until the folder is synced.
  private void dropSnapshotsBelow(long offset) throws IOException {
    if (log.localStartOffset() > log.logStartOffset && log.snapshots.latestSpare() != offset) {
      log.snapshots.pending().supersede(log.snapshots.offsets().headSet(offset));
    } else {
      log.snapshots.deleteBelow(offset);
    }
  }
}
