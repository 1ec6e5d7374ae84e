package io.millrace.linking.cut;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// What has been read of one log and is not entirely below the cut. A partition of
/// `__transaction_state` has commits, and all others have parts.
final class TrackedLog {

  final TopicPartition partition;
  final ArrayDeque<Commit> commits = new ArrayDeque<>();

  /// By transactional id, the offsets of commits whose markers the source may still be writing.
  final Map<String, Long> completing = new LinkedHashMap<>();

  /// The next offset to read.
  long position;

  long cut;
  long stableOffset;

  /// Whether transactions in this log may have been read only in part.
  boolean incomplete;

  private final Map<Long, Part> open = new LinkedHashMap<>();
  private final Map<Long, Part> byFirstOffset = new LinkedHashMap<>();
  private final ArrayDeque<Part> byMarkerOffset = new ArrayDeque<>();
  private final PartitionCut initial;

  /// Committing producers of the initial cut whose markers have not been read again.
  private final Set<Long> inherited;

  TrackedLog(TopicPartition partition, PartitionCut initial) {
    this.partition = partition;
    this.initial = initial;
    this.position = initial.resumeOffset();
    this.cut = initial.offset();
    this.stableOffset = initial.stableOffset();
    this.inherited = new TreeSet<>(initial.committing());
  }

  Part onData(long offset, long producerId) {
    Part part = open.computeIfAbsent(producerId, _ -> new Part(this, producerId, offset));
    byFirstOffset.put(part.firstOffset, part);
    part.lastOffset = offset;
    return part;
  }

  /// Orders a commit outside of transactions behind the transactions before it.
  void onPlainOffsetCommit(LogEvent.OffsetCommit commit, long nowMs) {
    Part part = new Part(this, commit.producerId(), commit.offset());
    part.markerOffset = commit.offset();
    part.markerSeenMs = nowMs;
    part.state = Part.State.KEPT;
    part.groupOffsets.add(commit.value());
    byMarkerOffset.add(part);
  }

  /// @return the part that the marker ends, null if it has no records
  @Nullable Part onMarker(LogEvent.Marker marker, long nowMs) {
    Part part = open.remove(marker.producer().id());
    if (marker.offset() < cut) {
      return part == null ? null : byFirstOffset.remove(part.firstOffset);
    }
    boolean kept = inherited.remove(marker.producer().id());
    if (part != null) {
      part.markerOffset = marker.offset();
      part.markerSeenMs = nowMs;
      part.state =
          !marker.commit() ? Part.State.ABORTED : kept ? Part.State.KEPT : Part.State.COMMITTED;
      byMarkerOffset.add(part);
    }
    return part;
  }

  /// Compaction of the internal topics may have removed the records that this log waits for.
  void onGap() {
    if (Topic.isInternal(partition.topic())) {
      open.values().forEach(part -> byFirstOffset.remove(part.firstOffset));
      open.clear();
      inherited.clear();
      completing.clear();
    }
  }

  /// Places the cut before the first commit that is neither kept nor a candidate.
  void placeCut() {
    cut =
        commits.isEmpty()
            ? Math.max(position, initial.offset())
            : commits.getFirst().record.offset();
    for (Part part : byMarkerOffset) {
      if (part.state == Part.State.COMMITTED) {
        cut = part.markerOffset;
        break;
      }
    }
    long stable = Math.min(cut, position);
    for (Part part : byFirstOffset.values()) {
      if (!part.isResolvedAt(cut)) {
        stable = Math.min(stable, part.firstOffset);
        break;
      }
    }
    stableOffset = Math.max(stable, initial.stableOffset());
  }

  /// Forgets what lies below the cut.
  ///
  /// @param kept gets the committed parts in order; those open at the cut come again later
  void release(Consumer<Part> kept) {
    while (!byMarkerOffset.isEmpty() && byMarkerOffset.getFirst().markerOffset < cut) {
      Part part = byMarkerOffset.removeFirst();
      byFirstOffset.remove(part.firstOffset);
      if (part.state == Part.State.KEPT) {
        kept.accept(part);
      }
    }
    committing().forEach(kept);
  }

  private Stream<Part> committing() {
    return byFirstOffset.values().stream()
        .takeWhile(part -> part.firstOffset < cut)
        .filter(part -> part.state == Part.State.KEPT && part.lastOffset < cut);
  }

  /// Lets the cut pass all commits and markers below the offset.
  void exemptBelow(long offset) {
    commits.stream().filter(commit -> commit.record.offset() < offset).forEach(Commit::exempt);
    for (Part part : byMarkerOffset) {
      if (part.markerOffset < offset && part.state == Part.State.COMMITTED) {
        part.state = Part.State.KEPT;
      }
    }
  }

  int pending() {
    return commits.size() + byMarkerOffset.size() + open.size();
  }

  long blockedMs(long nowMs) {
    return byMarkerOffset.isEmpty() ? 0 : nowMs - byMarkerOffset.getFirst().markerSeenMs;
  }

  PartitionCut snapshot() {
    if (byFirstOffset.isEmpty() && inherited.isEmpty()) {
      return new PartitionCut(cut, stableOffset, Math.min(cut, position), List.of());
    }
    Set<Long> producers = new TreeSet<>(inherited);
    committing().forEach(part -> producers.add(part.producerId));
    long first = byFirstOffset.isEmpty() ? position : byFirstOffset.keySet().iterator().next();
    return new PartitionCut(cut, stableOffset, Math.min(cut, first), List.copyOf(producers));
  }
}
