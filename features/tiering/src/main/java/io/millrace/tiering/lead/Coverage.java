package io.millrace.tiering.lead;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.RemoteSegment;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// The offsets that remote segments still hold after a change to the catalog.
final class Coverage {

  /// Disjoint ranges: end offset by start offset.
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  private final List<RemoteSegment> discarded;

  /// @param published segments that become live in the same batch
  Coverage(Collection<RemoteSegment> segments, Set<Uuid> published, List<RemoteSegment> discarded) {
    this.discarded = discarded;
    Set<Uuid> gone = discarded.stream().map(RemoteSegment::id).collect(Collectors.toSet());
    segments.stream()
        .filter(segment ->
            segment.isLive() ? !gone.contains(segment.id()) : published.contains(segment.id()))
        .sorted(Comparator.comparingLong(RemoteSegment::startOffset))
        .forEachOrdered(this::add);
  }

  private void add(RemoteSegment segment) {
    Map.Entry<Long, Long> last = ranges.lastEntry();
    boolean adjoins = last != null && last.getValue() >= segment.startOffset();
    ranges.merge(
        adjoins ? ranges.lastKey() : segment.startOffset(), segment.endOffset(), Math::max);
  }

  /// Whether other segments hold every discarded offset at or above the log start.
  boolean isCompleteFrom(long logStartOffset) {
    return discarded.stream()
        .filter(segment -> segment.isLive() && segment.endOffset() > logStartOffset)
        .allMatch(
            segment -> holds(Math.max(logStartOffset, segment.startOffset()), segment.endOffset()));
  }

  private boolean holds(long from, long to) {
    Map.Entry<Long, Long> range = ranges.floorEntry(from);
    return range != null && range.getValue() >= to;
  }

  /// Asserts L1.
  void check(long logStartOffset) {
    Invariant.check(
        isCompleteFrom(logStartOffset),
        "L1: discarding %s loses offsets of a log that starts at %d",
        discarded,
        logStartOffset);
  }
}
