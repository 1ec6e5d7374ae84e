package io.millrace.log;

import static io.millrace.runtime.Invariant.check;

import io.millrace.log.config.LogConfig;
import io.millrace.log.journal.Coverage;
import io.millrace.log.journal.Extent;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.writeback.LogPace;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;

/// How much of a log is durable. Used under the log's guard.
///
/// Invariants:
/// - F1: The indexed point does not exceed the recovery point.
/// - F2: No offset above the log end offset counts as durable, in the segments or in the journal.
final class FlushProgress {
  private final LogOffsets offsets;
  private final Clock clock;
  private final Coverage journaled = new Coverage();
  private final LogPace pace = new LogPace();
  private long recoveryPoint;
  private long indexedPoint;

  /// Every transaction that began below has a durable marker.
  private long decidedPoint;

  // The transaction markers that may not be durable lie in this range. The end is 0 without any.
  private long markersStart;
  private long markersEnd;

  /// `flush.messages` counts from this offset.
  private long countedFrom;

  private long lastFlushedMs;
  private long bytesSinceFullFlush;
  private int fullFlushes;
  private boolean checkpointAhead;

  FlushProgress(LogOffsets offsets, Clock clock, long recoveryPoint, long decidedPoint) {
    this.offsets = offsets;
    this.clock = clock;
    onFlush(recoveryPoint, decidedPoint, true);
    countedFrom = offsets.end();
  }

  /// All batches below are durable in the segments.
  long recoveryPoint() {
    return recoveryPoint;
  }

  /// All batches below are durable with their indexes, leader epochs and producer state.
  long indexedPoint() {
    return indexedPoint;
  }

  /// As [#indexedPoint], and the markers of their transactions are durable too.
  long settledPoint() {
    return Math.min(indexedPoint, decidedPoint);
  }

  long durableEnd() {
    return Math.max(recoveryPoint, journaled.endOffset());
  }

  /// The offset below which records may count towards the high watermark. With write caching, only
  /// a transaction marker waits for its sync: the coordinator writes it once, so its loss would
  /// leave the transaction open for ever.
  long acknowledgedEnd(LogConfig config) {
    if (config.syncsBeforeAck()) {
      return durableEnd();
    }
    return markersEnd <= durableEnd() ? offsets.end() : Math.max(markersStart, durableEnd());
  }

  /// Whether [#acknowledgedEnd] depends on syncs, at least now and then.
  boolean awaitsSyncs(LogConfig config) {
    return config.syncsBeforeAck() || markersEnd > 0;
  }

  /// Transaction markers may lie in this range, and none lies above it.
  void onMarkers(long startOffset, long endOffset) {
    if (markersEnd <= durableEnd()) {
      markersStart = startOffset;
    }
    markersEnd = endOffset;
  }

  /// The first segment whose indexes may not be durable: one that ends at the indexed point got the
  /// last entry of its time index when the next segment began, behind that point.
  int firstUnindexed(LogSegments segments) {
    return Math.max(0, segments.floor(indexedPoint - 1));
  }

  long unflushedMessages() {
    return offsets.end() - countedFrom;
  }

  long lastFlushedMs() {
    return lastFlushedMs;
  }

  long bytesSinceFullFlush() {
    return bytesSinceFullFlush;
  }

  int fullFlushes() {
    return fullFlushes;
  }

  Coverage journaled() {
    return journaled;
  }

  LogPace pace() {
    return pace;
  }

  void onAppend(DiskFile segment, int size, int bytes) {
    pace.onAppend(segment, size, bytes);
    bytesSinceFullFlush += bytes;
  }

  /// @return the new value of [#fullFlushes]
  int beginFullFlush() {
    return ++fullFlushes;
  }

  /// @param undecided [StoredLog#firstUndecided] when the flush began
  void onFlush(long upToOffset, long undecided, boolean full) {
    recoveryPoint = Math.max(recoveryPoint, upToOffset);
    decidedPoint = Math.max(decidedPoint, undecided);
    if (full) {
      indexedPoint = Math.max(indexedPoint, upToOffset);
      bytesSinceFullFlush = 0;
    }
    pace.onFlushed();
    onDurable();
  }

  void onJournaled(Extent extent) {
    journaled.onJournaled(extent);
    onDurable();
  }

  private void onDurable() {
    lastFlushedMs = clock.wallMs();
    restartCount();
  }

  /// Syncs the batches that only the journal has made durable. Blocks.
  void leaveJournal(Disk disk, LogSegments segments) throws IOException {
    recoveryPoint = Math.max(recoveryPoint, journaled.withdraw(disk, segments));
  }

  /// Follows [#leaveJournal].
  void truncateTo(long offset) {
    checkpointAhead |= offset < indexedPoint;
    recoveryPoint = Math.min(recoveryPoint, offset);
    decidedPoint = Math.min(decidedPoint, offset);
    markersStart = Math.min(markersStart, offset);
    markersEnd = Math.min(markersEnd, offset);
    invalidateIndexesFrom(offset);
    restartCount();
  }

  /// Whether the stored recovery point may exceed this one. That outlasts a truncation that failed,
  /// as on a full disk.
  boolean isCheckpointAhead() {
    return checkpointAhead;
  }

  void onCheckpointLowered() {
    checkpointAhead = false;
  }

  /// The log has a single empty segment, which is durable.
  void onEmptied() {
    recoveryPoint = offsets.end();
    indexedPoint = recoveryPoint;
    restartCount();
  }

  void invalidateIndexesFrom(long offset) {
    indexedPoint = Math.min(indexedPoint, offset);
  }

  private void restartCount() {
    check(indexedPoint <= recoveryPoint, "F1: the indexed point is above the recovery point");
    check(durableEnd() <= offsets.end(), "F2: offsets above the log end count as durable");
    countedFrom = durableEnd();
  }
}
