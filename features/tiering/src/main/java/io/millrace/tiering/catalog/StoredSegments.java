package io.millrace.tiering.catalog;

import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.NeedEpochEnd;
import io.millrace.log.history.Histories;
import io.millrace.tiering.store.PartitionManifest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Relates a partition's stored segments to its leader's log, for a [CatalogRecovery].
///
/// @param manifest the latest intact one
/// @param rewrittenFrom see [#comparedByEpochs]; otherwise [Long#MAX_VALUE]
record StoredSegments(
    Optional<PartitionManifest> manifest, LocalLog log, int leaderEpoch, long rewrittenFrom) {

  /// Locates the divergence if a lost segment [is rewritten][#isRewritten].
  StoredSegments comparedByEpochs(RecoveryPlan plan) {
    if (listed().stream().noneMatch(each -> plan.isLost(each) && isRewritten(each))) {
      return this;
    }
    var epochs = new LeaderEpochs();
    listed().forEach(each -> each.segmentLeaderEpochs().tailMap(0).forEach(epochs::assign));
    Comparison found =
        new NeedEpochEnd(
            log.epochs().epochForOffset(log.localStartOffset()), log.localStartOffset());
    while (found instanceof NeedEpochEnd need) {
      found =
          Histories.compareEpochs(
              epochs, Long.MAX_VALUE, log.epochs().endOffsetFor(need.epoch(), log.logEndOffset()));
    }
    return new StoredSegments(
        manifest, log, leaderEpoch, Math.min(found.verifiedEnd(), log.localStartOffset()));
  }

  /// Whether the segment has offsets of the log on both sides of [#rewrittenFrom].
  boolean spansDivergence(RemoteLogSegmentMetadata segment) {
    return Math.max(segment.startOffset(), log.logStartOffset()) < rewrittenFrom
        && rewrittenFrom <= segment.endOffset();
  }

  List<RemoteLogSegmentMetadata> listed() {
    return manifest.stream()
        .flatMap(found -> found.segments().stream())
        .filter(segment -> segment.endOffset() >= log.logStartOffset())
        .toList();
  }

  /// The lost segments that cannot serve the log, but may belong to an entry in the trash.
  List<RemoteLogSegmentMetadata> trimmed(
      List<RemoteLogSegmentMetadata> pending, RecoveryPlan plan) {
    // A deleted topic has no leader epoch, and its log starts where the entry does.
    long below =
        leaderEpoch < 0 ? Math.max(log.logStartOffset(), deletedBelow()) : log.logStartOffset();
    return Stream.concat(
            manifest.stream()
                .flatMap(it -> Stream.concat(it.trimmed().stream(), it.segments().stream()))
                .filter(plan::isLost),
            pending.stream().filter(plan::isUnknown))
        .filter(each -> each.endOffset() < below)
        .toList();
  }

  long deletedBelow() {
    return manifest.map(PartitionManifest::logStartOffset).orElse(0L);
  }

  long startOffset() {
    return Math.max(log.logStartOffset(), deletedBelow());
  }

  /// The end of the last remote-only segment that retention or a trim has deleted, or 0. Only the
  /// manifest's log start proves that, so the log start must rise before the manifest is replaced.
  long expiredEnd(List<RemoteLogSegmentMetadata> deleted) {
    long listedStart =
        listed().stream()
            .mapToLong(RemoteLogSegmentMetadata::startOffset)
            .reduce(deletedBelow(), Math::min);
    return deleted.stream()
        .filter(each -> !isLocal(each) && each.endOffset() < listedStart)
        .mapToLong(each -> each.endOffset() + 1)
        .reduce(0, Math::max);
  }

  boolean isLocal(RemoteLogSegmentMetadata segment) {
    return Math.max(segment.startOffset(), log.logStartOffset()) >= log.localStartOffset();
  }

  boolean isCompacted() {
    return log.compacted()
        || compactedBelow() > (log.isEmpty() ? 0 : log.localStartOffset())
        || manifest
            .filter(it -> LogConfig.of(it.defaults()).with(it.settings()).compact())
            .isPresent();
  }

  /// If not, no key can depend on a segment whose offsets the disk has too.
  boolean mayHaveCompactedLocalOffsets() {
    return compactedBelow() < 0 || compactedBelow() > log.localStartOffset();
  }

  private long compactedBelow() {
    return manifest.map(PartitionManifest::compactedBelow).orElse(0L);
  }

  boolean hasRemoteOffsets(RecoveryPlan plan) {
    return plan.firstUncovered(startOffset()) >= log.localStartOffset();
  }

  List<RemoteLogSegmentMetadata> usable(List<RemoteLogSegmentMetadata> stored, RecoveryPlan plan) {
    return stored.stream()
        .map(each ->
            plan.isLost(each) && spansDivergence(each)
                ? RemoteSegment.divergedAt(rewrittenFrom, each)
                : each)
        .filter(each -> isUsable(each, plan))
        .toList();
  }

  /// An empty log continues after the segments of earlier leader epochs. Other segments would pass
  /// for copies of the records that it is about to accept.
  private boolean isUsable(RemoteLogSegmentMetadata segment, RecoveryPlan plan) {
    if (!plan.isLost(segment)) {
      return true;
    }
    return log.isEmpty()
        ? segment.segmentLeaderEpochs().lastKey() < leaderEpoch
        : !isRewritten(segment)
            && (segment.endOffset() < rewrittenFrom || spansDivergence(segment));
  }

  /// Whether the segment has other records at offsets that have left the disk: the log was
  /// truncated there and continued, and a restore has undone that. No local record can be compared,
  /// but leader epochs never decrease within a log.
  ///
  /// The first offsets of the epochs are not compared, because replicas of a compacted log differ
  /// in them.
  boolean isRewritten(RemoteLogSegmentMetadata segment) {
    int localEpoch = log.epochs().epochForOffset(log.localStartOffset());
    Map.Entry<Integer, Long> later = segment.segmentLeaderEpochs().higherEntry(localEpoch);
    return localEpoch >= 0 && later != null && later.getValue() < log.localStartOffset();
  }

  /// The manifest with only those lost segments that reach the offset or cannot serve the log.
  PartitionManifest undoneFrom(long offset, RecoveryPlan plan) {
    List<RemoteLogSegmentMetadata> segments =
        listed().stream()
            .filter(each ->
                plan.isLost(each)
                    && (each.endOffset() >= Math.min(offset, rewrittenFrom)
                        || !isUsable(each, plan)))
            .toList();
    // An undone commit may belong to earlier records, so a rewritten segment is saved whole.
    long start = log.isEmpty() || rewrittenFrom < offset ? 0 : offset;
    return manifest.orElseThrow().withSegments(start, segments);
  }
}
