package io.millrace.admin.group;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A partition's end offset at several times, which bounds when each record arrived. A point is
/// either a sample of the end offset or a result from the time index.
final class OffsetHistory {
  private static final long MAX_AGE_MS = Duration.ofDays(45).toMillis();
  private static final long RESOLUTION_MS = 500;
  private static final double PRECISION = 0.06;

  /// The lookup of this time returns the log's first record.
  private static final long EARLIEST_MS = 0;

  /// The records below `offset` arrived before `timeMs`, and no others.
  private record Point(long timeMs, long offset, boolean sampled) {}

  /// Ascending in time and offset.
  private final List<Point> points = new ArrayList<>(2);

  /// Compaction has removed the records below this offset. They count as this one.
  private long firstRecord;

  /// The offset of the first point when [#firstRecord] was looked up.
  private long checkedBelow = -1;

  /// Adds a sample, and thins out the points that do not bound an unread record.
  void sample(long end, long nowMs, NavigableSet<Long> unread) {
    if (!points.isEmpty() && (end < points.getLast().offset || nowMs < points.getLast().timeMs)) {
      points.clear(); // The log was replaced, or the clock was set back.
      firstRecord = 0;
      checkedBelow = -1;
    }
    if (!unread.isEmpty() && unread.first() < firstRecord) {
      unread = new TreeSet<>(unread.tailSet(firstRecord));
      unread.add(firstRecord);
    }
    points.add(new Point(nowMs, end, true));
    points.subList(0, Math.max(0, firstAbove(unread.isEmpty() ? end : unread.first()) - 1)).clear();
    for (int i = points.size() - 2; i > 0; i--) {
      Point before = points.get(i - 1);
      Point after = points.get(i + 1);
      if (before.offset == after.offset
          || (after.timeMs - before.timeMs <= (nowMs - after.timeMs) / 2
              && unread.subSet(before.offset, after.offset).isEmpty())) {
        points.remove(i);
      }
    }
  }

  /// The time to look up next for an unread record; null if its age is known well enough.
  @Nullable Long nextLookupMs(long offset, long toleranceMs) {
    int index = firstAbove(Math.max(offset, firstRecord));
    long minAgeMs = ageMs(index);
    long maxAgeMs = ageMs(index - 1);
    boolean sampled = index > 0 && points.get(index - 1).sampled && points.get(index).sampled;
    double allowedMs = sampled ? Math.max(toleranceMs, minAgeMs / 2.0) : minAgeMs * PRECISION;
    if (maxAgeMs - minAgeMs > Math.max(RESOLUTION_MS, allowedMs)) {
      return points.getLast().timeMs
          - (long) Math.sqrt(Math.max(RESOLUTION_MS / 2.0, minAgeMs) * maxAgeMs);
    }
    return mayPrecedeAllRecords(index) ? EARLIEST_MS : null;
  }

  /// No lookup returns an offset before the first record, so such an offset seems to be very old.
  private boolean mayPrecedeAllRecords(int index) {
    return index == 0 && !points.getFirst().sampled && points.getFirst().offset != checkedBelow;
  }

  /// Producers choose timestamps, so the result is clamped to the points around it.
  ///
  /// @param first the offset of the first record at or after `timeMs`; -1 if there is none
  void onLookup(long timeMs, long first) {
    if (points.isEmpty() || points.getLast().timeMs < timeMs) {
      return; // The history was reset during the lookup.
    }
    if (timeMs == EARLIEST_MS) {
      checkedBelow = points.getFirst().offset;
      firstRecord = Math.min(first, points.getLast().offset - 1);
      return;
    }
    int index = 0;
    while (points.get(index).timeMs < timeMs) {
      index++;
    }
    long min = index == 0 ? 0 : points.get(index - 1).offset;
    long max = points.get(index).offset;
    points.add(index, new Point(timeMs, first < 0 ? max : Math.clamp(first, min, max), false));
  }

  /// Assumes an even rate between two points. Null while they are too far apart.
  @Nullable Long arrivalMs(long unread, long toleranceMs) {
    long offset = Math.max(unread, firstRecord);
    int index = firstAbove(offset);
    if (index == points.size()
        || mayPrecedeAllRecords(index)
        || ageMs(index - 1) - ageMs(index) > Math.max(toleranceMs, ageMs(index) / 2)) {
      return null;
    }
    Point after = points.get(index);
    if (index == 0) {
      return after.timeMs;
    }
    Point before = points.get(index - 1);
    double share = (double) (offset - before.offset) / (after.offset - before.offset);
    return before.timeMs + Math.round(share * (after.timeMs - before.timeMs));
  }

  private long ageMs(int index) {
    return index < 0 ? MAX_AGE_MS : points.getLast().timeMs - points.get(index).timeMs;
  }

  private int firstAbove(long offset) {
    int index = 0;
    while (index < points.size() && points.get(index).offset <= offset) {
      index++;
    }
    return index;
  }

  int size() {
    return points.size();
  }
}
