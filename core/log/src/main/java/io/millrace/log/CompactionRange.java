package io.millrace.log;

import io.millrace.log.config.CompactionConfig;
import io.millrace.log.segment.Segment;
import java.io.IOException;

/// What of a log can be compacted at one moment: whole segments, from the first on.
///
/// @param from where the first segment begins
/// @param dirtyFrom what lies below was compacted before
/// @param end nothing from here on may be touched yet
/// @param cleanBytes of segments below `dirtyFrom`
/// @param dirtyBytes of the others
/// @param overdueMs by how much a record has exceeded `max.compaction.lag.ms`, or 0
public record CompactionRange(
    long from, long dirtyFrom, long end, long cleanBytes, long dirtyBytes, long overdueMs) {

  public boolean overdue() {
    return overdueMs > 0;
  }

  /// Share of what was never compacted, 0 where there is nothing.
  public double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
  }

  /// A segment may be touched when
  ///
  /// - all of it is committed and decided: what is replaced can never be cut;
  /// - all of it is durable with its indexes: a start that finds gaps behind the recovery point
  ///   takes them for losses;
  /// - so is what decides its transactions: a marker that is lost with the power may be followed by
  ///   another decision;
  /// - nothing in it is corrupt, and no segment is incomplete;
  /// - the log is not tiered: then its leader compacts the remote segments;
  /// - no remote records remain from when it was: they may need its tombstones and markers;
  /// - it is not the last one with batches, which tells where the log ends. With a maximum lag that
  ///   one is compacted too, and the header of its last batch stays.
  ///
  /// @param stableOffset all records below are committed, decided and durable
  static CompactionRange of(StoredLog log, long nowMs, long compactedBelow, long stableOffset)
      throws IOException {
    long from = log.segments.first().baseOffset();
    long dirtyFrom = Math.max(from, Math.min(compactedBelow, log.offsets.end()));
    CompactionConfig config = log.config().compaction();
    long bound = config.hasMaxLag() ? stableOffset : Math.min(stableOffset, lastWithBatches(log));
    long end = from;
    long clean = 0;
    long dirty = 0;
    long overdueMs = 0;
    for (int i = 0; i + 1 < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      long limit = log.endOffset(i);
      boolean isDirty = limit > dirtyFrom;
      if (limit > bound
          || log.config().tier().enabled()
          || (log.offsets.start() < from && log.snapshots.latestSpare() == from)
          || !segment.corruption().isEmpty()
          || !log.inventory.isComplete()
          || (isDirty && isTooYoung(log, segment, config.minLagMs(), nowMs))) {
        break;
      }
      if (isDirty) {
        dirty += segment.size();
        long ageMs = segment.size() > 0 ? nowMs - segment.firstTimestamp() : 0;
        if (ageMs > config.maxLagMs()) {
          overdueMs = Math.max(overdueMs, ageMs - config.maxLagMs());
        }
      } else {
        clean += segment.size();
      }
      end = limit;
    }
    return new CompactionRange(from, Math.min(dirtyFrom, end), end, clean, dirty, overdueMs);
  }

  private static boolean isTooYoung(StoredLog log, Segment segment, long minLagMs, long nowMs)
      throws IOException {
    return minLagMs > 0 && segment.size() > 0 && nowMs - log.retentionTimestamp(segment) < minLagMs;
  }

  private static long lastWithBatches(StoredLog log) {
    int last = log.segments.count() - 1;
    while (last > 0 && log.segments.get(last).size() == 0) {
      last--;
    }
    return log.segments.get(last).baseOffset();
  }
}
