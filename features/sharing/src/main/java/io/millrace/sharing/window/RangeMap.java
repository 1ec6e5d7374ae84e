package io.millrace.sharing.window;

import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.server.share.fetch.RecordState;

/// The state of every offset in `[start, end)`, indexed for each lookup that deliveries need.
/// Ranges are independent of record batches.
///
/// Invariants:
/// 1. The ranges cover `[start, end)` without gaps or overlaps.
/// 2. The range at `start` is unfinished.
/// 3. A finished offset stays finished, and a delivery count never falls.
public final class RangeMap {
  private final TreeMap<Long, DeliveryRange> byLast = new TreeMap<>();
  private final TreeMap<Long, DeliveryRange> deliverable = new TreeMap<>();
  private final TreeMap<Long, DeliveryRange> archiving = new TreeMap<>();
  private final TreeSet<DeliveryRange> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(DeliveryRange::deadlineNanos)
              .thenComparingLong(DeliveryRange::first));
  private final long[] offsetsByState = new long[RecordState.ARCHIVED.id + 1];
  private long offsetsWithDeadline;
  private long start;
  private long end;

  RangeMap(long start) {
    this.start = start;
    this.end = start;
  }

  public long start() {
    return start;
  }

  public long end() {
    return end;
  }

  /// The number of ranges.
  public int size() {
    return byLast.size();
  }

  /// The number of offsets in a state.
  public long count(RecordState state) {
    return offsetsByState[state.id];
  }

  public long finished() {
    return count(RecordState.ACKNOWLEDGED) + count(RecordState.ARCHIVED);
  }

  public long inBackoff() {
    return offsetsWithDeadline - count(RecordState.ACQUIRED);
  }

  /// The range that contains `offset`, which is at least `start`.
  public DeliveryRange at(long offset) {
    var entry = byLast.ceilingEntry(offset);
    return entry == null ? DeliveryRange.undelivered(end, Long.MAX_VALUE - 1) : entry.getValue();
  }

  boolean isFinished(long offset) {
    return offset < start || (offset < end && at(offset).isFinished());
  }

  public Collection<DeliveryRange> archiving() {
    return Collections.unmodifiableCollection(archiving.values());
  }

  public long nextDeadlineNanos() {
    return byDeadline.isEmpty() ? DeliveryRange.NO_DEADLINE : byDeadline.first().deadlineNanos();
  }

  SortedSet<DeliveryRange> byDeadline() {
    return byDeadline;
  }

  /// The first deliverable offset in `[from, end)`, or -1.
  long nextDeliverable(long from) {
    var entry = deliverable.ceilingEntry(from);
    return entry == null ? -1 : Math.max(from, entry.getValue().first());
  }

  /// The ranges within `[first, last]`, cut to these bounds and to `start`.
  List<DeliveryRange> within(long first, long last) {
    List<DeliveryRange> found = new ArrayList<>(2);
    for (long next = Math.max(first, start); next <= last; next = found.getLast().last() + 1) {
      DeliveryRange range = at(next);
      found.add(range.withOffsets(next, Math.min(last, range.last())));
    }
    return found;
  }

  /// Replaces a part of one range, or appends at `end`.
  void put(DeliveryRange range) {
    Invariant.check(range.first() >= start && range.first() <= end && range.size() > 0, "I1");
    if (range.first() == end) {
      end = range.last() + 1;
    } else {
      cutOut(range);
    }
    long first = range.first();
    long last = range.last();
    DeliveryRange merged = range;
    if (first > start
        && at(first - 1) instanceof DeliveryRange before
        && before.mergesWith(range)) {
      merged = remove(before).mergedWith(merged);
    }
    if (last + 1 < end && at(last + 1) instanceof DeliveryRange after && range.mergesWith(after)) {
      merged = merged.mergedWith(remove(after));
    }
    add(merged);
    while (at(start).isFinished()) {
      start = remove(at(start)).last() + 1;
    }
  }

  private void cutOut(DeliveryRange range) {
    DeliveryRange old = remove(at(range.first()));
    Invariant.check(range.last() <= old.last(), "I1");
    Invariant.check(!old.isFinished() && range.deliveries() >= old.deliveries(), "I3");
    if (old.first() < range.first()) {
      add(old.withOffsets(old.first(), range.first() - 1));
    }
    if (old.last() > range.last()) {
      add(old.withOffsets(range.last() + 1, old.last()));
    }
  }

  private void add(DeliveryRange range) {
    byLast.put(range.last(), range);
    offsetsByState[range.state().id] += range.size();
    if (range.deadlineNanos() != DeliveryRange.NO_DEADLINE) {
      byDeadline.add(range);
      offsetsWithDeadline += range.size();
    } else if (!range.isFinished()) {
      (range.isDeliverable() ? deliverable : archiving).put(range.last(), range);
    }
  }

  private DeliveryRange remove(DeliveryRange range) {
    byLast.remove(range.last());
    offsetsByState[range.state().id] -= range.size();
    if (range.deadlineNanos() != DeliveryRange.NO_DEADLINE) {
      byDeadline.remove(range);
      offsetsWithDeadline -= range.size();
    } else if (!range.isFinished()) {
      (range.isDeliverable() ? deliverable : archiving).remove(range.last());
    }
    return range;
  }
}
