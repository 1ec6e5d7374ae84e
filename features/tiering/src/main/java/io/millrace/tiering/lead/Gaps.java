package io.millrace.tiering.lead;

import io.millrace.log.StartReason;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogRecovery;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.PartitionTier;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds a catalog that has lost records, and handles offsets before the local start that no
/// remote segment has. No other duty runs until the catalog has been compared with the store.
///
/// A gap may be legitimate: a crash has brought back a log start below what was deleted, an
/// election was unclean, or tiering was switched off and on. Its offsets are given up only if the
/// store confirms that it never had them or has deleted them, and no replica has them. Otherwise
/// reads of them fail, the manifest stays, and the recovery is repeated.
final class Gaps implements Duty {

  private static final Logger LOG = LoggerFactory.getLogger(Gaps.class);

  private final Reign reign;
  private final LocalLog.Saver saver;

  /// The generation of the catalog that was compared with the store.
  private int reconciled = -1;

  /// The leader epoch of a stored manifest that may describe another history; otherwise -1.
  private int divergentEpoch = -1;

  /// Pending records that are deleted when the manifest is replaced.
  private List<RemoteLogSegmentMetadata> undonePending = List.of();

  private volatile boolean saving;

  Gaps(Reign reign, LocalLog.Saver saver) {
    this.reign = reign;
    this.saver =
        (id, startOffset, segments) -> {
          saving = true;
          return saver.save(id, startOffset, segments);
        };
  }

  /// Whether the recovery waits for undone records to be saved.
  boolean isSaving() {
    return saving;
  }

  /// Whether the catalog is known to have all stored segments that the manifest lists.
  boolean isReconciled() {
    return reconciled == reign.catalog().generation(reign.partition().id());
  }

  /// Whether the manifest must be replaced before an upload (L11). Once local records are deleted,
  /// a later recovery has nothing to compare it with.
  boolean isManifestDivergent() {
    return divergentEpoch >= 0 || !undonePending.isEmpty();
  }

  int divergentEpoch() {
    return divergentEpoch;
  }

  List<RemoteLogSegmentMetadata> undonePending() {
    return undonePending;
  }

  void onManifestReplaced() {
    undonePending = List.of();
    divergentEpoch = -1;
  }

  /// Has the catalog compared with the store again.
  void invalidate() {
    reconciled = -1;
  }

  @Override
  public @Nullable Task decide(TierView view) {
    return isReconciled() && !hasGap(view) ? null : then -> recover(view, then);
  }

  private void recover(TierView view, Completion<Done> then) {
    Chain.Extent log = view.log();
    new CatalogRecovery(
            reign.host(),
            reign.catalog(),
            view.partition().id(),
            reign.leaderEpoch(),
            new LocalLog(
                log.logStartOffset(),
                log.localStartOffset(),
                log.logEndOffset(),
                firstOpenOffset(view),
                log.epochs(),
                view.config().compact(),
                new LastBatches(reign, log),
                saver),
            reign.then(result -> onRecovered(result, then), then))
        .begin();
  }

  private static long firstOpenOffset(TierView view) {
    return Stream.ofNullable(
            TierView.ask(view.partition(), log -> log.producers().activeProducers()))
        .flatMap(List::stream)
        .mapToLong(producer -> producer.currentTxnStartOffset())
        .filter(offset -> offset >= 0)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  private void onRecovered(CatalogRecovery.Result result, Completion<Done> then) {
    saving = false;
    TierView view = reign.view();
    if (result.isLatestManifestDamaged() && view != null && lacksTrashedSegments(view)) {
      // That manifest may be their only list, and be readable later, so it must not be replaced.
      then.onFailed(
          new IOException(
              "the catalog lacks segments that the trash keeps, and the latest manifest is damaged. Put it back, or give them up with millrace trash purge"));
      return;
    }
    reconciled = result.generation();
    undonePending = result.undonePending();
    divergentEpoch = Math.max(divergentEpoch, result.divergentEpoch());
    if (view == null || !isReconciled() || !hasGap(view)) {
      then.onDone(Done.DONE);
      return;
    }
    long deletedBelow = Math.min(result.deletedBelow(), firstOffset(view));
    if (deletedBelow > view.log().logStartOffset()) {
      raiseStart(view, deletedBelow);
      then.onDone(Done.DONE);
    } else if (!result.vanished().isEmpty()) {
      then.onFailed(unreadable(view, "the store lacks segments that its manifest lists"));
    } else if (!result.hasManifest() && !reign.catalog().isOriginal(view.partition().id())) {
      then.onFailed(unreadable(view, "the store has no intact manifest"));
    } else {
      reign
          .host()
          .store()
          .metadata()
          .compare(
              view.partition().id(),
              RemoteSegment.metadataOf(view.segments().all()),
              reign.then(found -> onCompared(found, then), then));
    }
  }

  /// A catalog loses its oldest records first, so the first offset in the trash shows a loss.
  private static boolean lacksTrashedSegments(TierView view) {
    long first = view.trashedFrom();
    return first < view.log().logStartOffset()
        && view.segments().all().stream()
            .noneMatch(it -> it.isLive() && it.startOffset() <= first && first < it.endOffset());
  }

  private void onCompared(StoreMetadata.Comparison found, Completion<Done> then) {
    TierView view = reign.view();
    if (view == null || !isReconciled() || !hasGap(view)) {
      then.onDone(Done.DONE);
    } else {
      boolean unlisted =
          found.firstUnknownOffset() < view.log().localStartOffset()
              || hasUncommittedCopy(view)
              || followsDivergence(view);
      searchReplicas(ReplicaSearch.Gap.lastOf(view), unlisted, then);
    }
  }

  /// @param unlisted whether the store may have the offsets, so that none may be given up
  private void searchReplicas(ReplicaSearch.Gap gap, boolean unlisted, Completion<Done> then) {
    new ReplicaSearch(reign)
        .find(gap)
        .start(
            Completion.of(
                holder -> onSearched(gap, unlisted, holder.orElse(null), then),
                failure -> {
                  // Further uploads would move the local start away from the gap, and prevent its
                  // repair.
                  invalidate();
                  then.onFailed(failure);
                }));
  }

  private void onSearched(
      ReplicaSearch.Gap gap,
      boolean unlisted,
      ReplicaSearch.@Nullable Holder holder,
      Completion<Done> then) {
    TierView view = reign.view();
    if (view == null
        || !isReconciled()
        || !hasGap(view)
        || !gap.equals(ReplicaSearch.Gap.lastOf(view))) {
      then.onDone(Done.DONE);
    } else if (unlisted && (holder == null || holder.start() > gap.from())) {
      then.onFailed(unreadable(view, "the store has segments that no intact manifest lists"));
    } else if (holder == null) {
      giveUp(view, then);
    } else if (gap.from() == view.log().logStartOffset() && holder.start() > gap.from()) {
      raiseStart(view, holder.start());
      then.onDone(Done.DONE);
    } else if (gap.to() < view.localStartOffset()) {
      then.onFailed(
          unreadable(view, "broker " + holder.broker() + " has them on disk. Make it the leader"));
    } else {
      reign
          .host()
          .files()
          .submit(
              () -> {
                new PartitionTier(view.partition())
                    .regainLocal(Math.max(gap.from(), holder.start()), gap.to());
                return Done.DONE;
              },
              then);
    }
  }

  /// Whether an upload has offsets of a gap. The record of its commit may be lost.
  private static boolean hasUncommittedCopy(TierView view) {
    return view.segments().all().stream()
        .filter(segment ->
            !segment.isLive()
                && !segment.isDiscarded()
                && segment.startOffset() < view.log().localStartOffset())
        .map(segment -> Math.min(segment.endOffset(), view.log().localStartOffset()) - 1)
        .anyMatch(last -> isInGap(view, last));
  }

  /// Whether a gap begins where a segment has undone records. The log's own were deleted, which
  /// must be reported.
  private static boolean followsDivergence(TierView view) {
    return view.segments().all().stream()
        .filter(RemoteSegment::isLive)
        .anyMatch(segment -> {
          long end = segment.servableEnd(view.log().epochs());
          return end < Math.min(segment.endOffset(), view.localStartOffset()) && isInGap(view, end);
        });
  }

  private static boolean isInGap(TierView view, long offset) {
    return offset >= view.log().logStartOffset()
        && view.chain().from(offset).stream().limit(1).noneMatch(link -> link.from() <= offset);
  }

  private void giveUp(TierView view, Completion<Done> then) {
    if (firstOffset(view) > view.log().logStartOffset()) {
      raiseStart(view, firstOffset(view));
    } else {
      LOG.error(
          "{} has {} offsets that are neither on disk nor in remote storage. Consumers skip them",
          view.partition().topicPartition(),
          view.missing());
      reign.keeper().acceptGaps(reign.leaderEpoch());
    }
    then.onDone(Done.DONE);
  }

  private void raiseStart(TierView view, long offset) {
    Invariant.check(
        isReconciled() && offset <= firstOffset(view),
        "I2: only offsets that the store lacks are given up");
    LOG.warn(
        "{} begins at offset {}: remote storage has no segment from offset {} on",
        view.partition().topicPartition(),
        offset,
        view.log().logStartOffset());
    view.partition().deletions().raiseLogStart(offset, StartReason.NOT_STORED);
  }

  private static IOException unreadable(TierView view, String reason) {
    return new IOException(
        Catalog.TOPIC
            + " has no segment for "
            + view.missing()
            + " offsets below "
            + view.log().localStartOffset()
            + ", and "
            + reason);
  }

  private static boolean hasGap(TierView view) {
    return !view.isWhole() || firstOffset(view) > view.log().logStartOffset();
  }

  private static long firstOffset(TierView view) {
    List<Chain.Link> links = view.chain().links();
    return links.isEmpty() ? view.log().localStartOffset() : links.getFirst().from();
  }
}
