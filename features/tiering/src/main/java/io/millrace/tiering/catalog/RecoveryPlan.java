package io.millrace.tiering.catalog;

import io.millrace.log.epoch.LeaderEpochs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Compares a partition's catalog with its manifest.
///
/// A manifest lists only committed segments, and the catalog keeps a segment until the manifest
/// lists it no more. So a listed segment that is unknown or uncommitted shows lost records.
///
/// @param listed the manifest's segments that reach the log start, in ascending order
/// @param epochs of the leader's log
record RecoveryPlan(
    PartitionSegments catalog, List<RemoteLogSegmentMetadata> listed, LeaderEpochs epochs) {

  private static final Comparator<RemoteLogSegmentMetadata> BY_UPLOAD_TIME =
      Comparator.comparingLong(RemoteLogSegmentMetadata::eventTimestampMs);

  List<RemoteLogSegmentMetadata> lost() {
    return listed.stream().filter(this::isLost).toList();
  }

  boolean isLost(RemoteLogSegmentMetadata segment) {
    RemoteSegment known = catalog.get(segment.remoteLogSegmentId().id());
    return known == null || !(known.isLive() || known.isDiscarded());
  }

  boolean isUnknown(RemoteLogSegmentMetadata segment) {
    return catalog.get(segment.remoteLogSegmentId().id()) == null;
  }

  /// The start of the last listed segment that is live, or 0. Manifest and catalog have the same
  /// history below it.
  long lastLiveStart() {
    return listed.stream()
        .filter(this::isLive)
        .mapToLong(RemoteLogSegmentMetadata::startOffset)
        .max()
        .orElse(0);
  }

  /// Leaves out the lost segments that could replace local records from `commonEnd` on.
  ///
  /// A segment that also has earlier offsets is needed. Its later epochs become
  /// [unverified][RemoteSegment#unverifiedFrom].
  List<RemoteLogSegmentMetadata> limitedTo(
      List<RemoteLogSegmentMetadata> stored, long logStartOffset, long commonEnd) {
    return stored.stream()
        .filter(each ->
            !isLost(each)
                || Math.max(each.startOffset(), logStartOffset) < commonEnd
                || each.endOffset() < commonEnd)
        .map(each -> isLost(each) ? RemoteSegment.unverifiedFrom(commonEnd, each) : each)
        .toList();
  }

  /// The live segments that neither the manifest nor its continuation has, and whose offsets
  /// `restored` provides. They belong to another pass of compaction, and may be deleted already.
  List<RemoteLogSegmentMetadata> outdated(
      List<RemoteLogSegmentMetadata> restored,
      List<RemoteLogSegmentMetadata> continuation,
      long logStartOffset) {
    Set<RemoteLogSegmentId> current = idsOf(Stream.concat(listed.stream(), continuation.stream()));
    return catalog.all().stream()
        .filter(RemoteSegment::isLive)
        .map(RemoteSegment::metadata)
        .filter(segment -> !current.contains(segment.remoteLogSegmentId()))
        .filter(coveredBy(restored, logStartOffset))
        .toList();
  }

  /// The live segments that reach the offset, and that the manifest lacks.
  List<RemoteLogSegmentMetadata> unlisted(long offset) {
    Set<RemoteLogSegmentId> listedIds = idsOf(listed.stream());
    return catalog.all().stream()
        .filter(each -> each.isLive() && each.endOffset() > offset)
        .map(RemoteSegment::metadata)
        .filter(each -> !listedIds.contains(each.remoteLogSegmentId()))
        .toList();
  }

  /// The listed segments whose offsets were uploaded again.
  List<RemoteLogSegmentMetadata> replacedBy(
      List<RemoteLogSegmentMetadata> continuation, long logStartOffset) {
    return listed.stream().filter(coveredBy(continuation, logStartOffset)).toList();
  }

  private Predicate<RemoteLogSegmentMetadata> coveredBy(
      List<RemoteLogSegmentMetadata> ascending, long logStartOffset) {
    NavigableMap<Long, Long> ranges = new TreeMap<>();
    for (RemoteLogSegmentMetadata segment : ascending) {
      Map.Entry<Long, Long> last = ranges.lastEntry();
      boolean joins = last != null && segment.startOffset() <= last.getValue();
      ranges.merge(
          joins ? ranges.lastKey() : segment.startOffset(),
          RemoteSegment.of(catalog.partition(), segment, 0).servableEnd(epochs),
          Math::max);
    }
    return segment -> {
      Map.Entry<Long, Long> range =
          ranges.floorEntry(Math.max(logStartOffset, segment.startOffset()));
      return segment.endOffset() >= logStartOffset
          && range != null
          && range.getValue() > segment.endOffset();
    };
  }

  /// The pending copies that continue the manifest, in ascending order: those that are live or
  /// needed, and those that the same broker uploaded directly before them. A locally compacted log
  /// is uploaded as a unit, and must not be joined to another replica's segments halfway.
  List<RemoteLogSegmentMetadata> continuation(
      List<RemoteLogSegmentMetadata> pending, long logStartOffset, long localStartOffset) {
    Set<RemoteLogSegmentId> listedIds = idsOf(listed.stream());
    List<RemoteLogSegmentMetadata> copies =
        new ArrayList<>(needed(pending, logStartOffset, localStartOffset));
    pending.stream()
        .filter(each -> isLive(each) && each.endOffset() >= listedEnd(logStartOffset))
        .forEach(copies::add);
    for (int i = 0; i < copies.size(); i++) {
      RemoteLogSegmentMetadata next = copies.get(i);
      Predicate<RemoteLogSegmentMetadata> precedes =
          each -> each.brokerId() == next.brokerId() && each.endOffset() + 1 == next.startOffset();
      if (Stream.concat(listed.stream(), copies.stream()).noneMatch(precedes)) {
        pending.stream()
            .filter(precedes)
            .filter(each -> !listedIds.contains(each.remoteLogSegmentId()))
            .filter(each -> isLive(each) || mayBeCommitted(each, localStartOffset))
            .max(BY_UPLOAD_TIME)
            .ifPresent(copies::add);
      }
    }
    copies.sort(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset));
    return copies;
  }

  private boolean isLive(RemoteLogSegmentMetadata segment) {
    return catalog.isLive(segment.remoteLogSegmentId().id());
  }

  private long listedEnd(long logStartOffset) {
    return listed.isEmpty()
        ? logStartOffset
        : validEnd(RemoteSegment.of(catalog.partition(), listed.getLast(), 0));
  }

  /// A segment's records were undone from the offset at which the log has another epoch.
  private long validEnd(RemoteSegment segment) {
    return Math.min(
        segment.servableEnd(epochs),
        epochs.startOffsetFor(segment.lastEpoch() + 1, Long.MAX_VALUE));
  }

  private static Set<RemoteLogSegmentId> idsOf(Stream<RemoteLogSegmentMetadata> segments) {
    return segments.map(RemoteLogSegmentMetadata::remoteLogSegmentId).collect(Collectors.toSet());
  }

  /// The pending copies that are the only source of offsets between the manifest's end and the
  /// local start. Of several attempts the latest is taken: earlier ones may have been abandoned.
  private List<RemoteLogSegmentMetadata> needed(
      List<RemoteLogSegmentMetadata> pending, long logStartOffset, long localStartOffset) {
    List<RemoteLogSegmentMetadata> needed = new ArrayList<>();
    long next = firstUncovered(listedEnd(logStartOffset));
    while (next < localStartOffset) {
      long offset = next;
      RemoteLogSegmentMetadata latest =
          pending.stream()
              .filter(each ->
                  mayBeCommitted(each, localStartOffset)
                      && each.startOffset() <= offset
                      && offset <= each.endOffset())
              .max(BY_UPLOAD_TIME)
              .orElse(null);
      if (latest == null) {
        break;
      }
      needed.add(latest);
      next = firstUncovered(latest.endOffset() + 1);
    }
    return needed;
  }

  /// A deleted local file proves a commit. Without a log, the catalog's record of the upload
  /// counts.
  private boolean mayBeCommitted(RemoteLogSegmentMetadata segment, long localStartOffset) {
    return localStartOffset == Long.MAX_VALUE ? isUnknown(segment) : isLost(segment);
  }

  /// The first offset from this one on that no live segment has.
  long firstUncovered(long offset) {
    long end = offset;
    for (RemoteSegment segment :
        catalog.all().stream()
            .filter(each -> each.isLive() && each.endOffset() > offset)
            .sorted(Comparator.comparingLong(RemoteSegment::startOffset))
            .toList()) {
      end = segment.startOffset() <= end ? Math.max(end, validEnd(segment)) : end;
    }
    return end;
  }
}
