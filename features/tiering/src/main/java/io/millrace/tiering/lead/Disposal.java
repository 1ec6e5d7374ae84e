package io.millrace.tiering.lead;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// Removes the segments that nobody needs. First the catalog discards them. Their objects stay for
/// `file.delete.delay.ms`, for reads that are under way, and until the manifest names them no more.
final class Disposal {

  private final Reign reign;
  private final Manifests manifests;
  private final Copies copies;
  private final TrashedSegments trashed;

  Disposal(Reign reign, Manifests manifests, Copies copies, TrashedSegments trashed) {
    this.reign = reign;
    this.manifests = manifests;
    this.copies = copies;
    this.trashed = trashed;
  }

  Duty.@Nullable Task decideDiscard(TierView view) {
    boolean tiered = view.config().tier().enabled();
    if (!view.isWhole()
        || MetadataRestores.isUnconfirmed(reign.catalog().image())
        || (tiered && view.segments().all().size() == view.chain().links().size())) {
      return null;
    }
    Set<Uuid> serving = new HashSet<>();
    view.chain().links().forEach(link -> serving.add(link.segment().id()));
    boolean settled =
        view.isStartSettled()
            && (tiered || view.log().logStartOffset() == view.log().localStartOffset());
    boolean dropsAll = !tiered && allReplicasAreInSync(view);
    long trashedFrom = trashed.keptFrom(view);
    // No upload of this leader is under way now, so one that is neither live nor staged has failed.
    // The newest go first: if tiering is enabled again halfway, the rest has no gap.
    List<RemoteSegment> unused =
        view.segments().all().stream()
            .filter(segment -> !segment.isDiscarded() && !copies.isStaged(segment))
            .filter(segment ->
                !segment.isLive()
                    || (settled
                        && (dropsAll
                            || (segment.endOffset() <= trashedFrom
                                && isSpare(segment, serving, view)))))
            .sorted(Comparator.comparingLong(RemoteSegment::endOffset).reversed())
            .limit(Catalog.MOST_CHANGES)
            .toList();
    return unused.isEmpty() ? null : then -> discard(view, unused, then);
  }

  /// An offline replica may never see that tiering was disabled. If it is enabled again, that
  /// replica still needs the remote copies of the segments that it deleted.
  private boolean allReplicasAreInSync(TierView view) {
    TopicIdPartition id = view.partition().id();
    PartitionRegistration state =
        reign.catalog().image().topics().getPartition(id.topicId(), id.partition());
    return state != null && state.isr.length == state.replicas.length;
  }

  private void discard(TierView view, List<RemoteSegment> unused, Completion<Done> then) {
    long start = view.log().logStartOffset();
    if (view.config().tier().enabled() || start < view.localStartOffset()) {
      new Coverage(view.segments().all(), Set.of(), unused).check(start);
    }
    reign.write(
        unused.stream()
            .map(segment ->
                Change.of(reign.host(), segment, RemoteLogSegmentState.DELETE_SEGMENT_STARTED))
            .toList(),
        then);
  }

  private static boolean isSpare(RemoteSegment segment, Set<Uuid> serving, TierView view) {
    return !serving.contains(segment.id())
        && segment.endOffset() <= Math.max(view.chain().endOffset(), view.log().logStartOffset());
  }

  Duty.@Nullable Task decideDeletion(TierView view) {
    // A deposed leader does not know what its successor's manifest lists.
    if (view.segments().leaderEpoch() > reign.leaderEpoch()
        || view.segments().all().size() == view.chain().links().size()) {
      return null;
    }
    long nowMs = reign.host().nowMs();
    List<RemoteSegment> due =
        view.segments().all().stream()
            .filter(RemoteSegment::isDiscarded)
            .filter(segment ->
                Math.abs(nowMs - segment.changedMs()) >= view.config().fileDeleteDelayMs())
            .filter(manifests.obsolete(view))
            .limit(Deletion.AT_ONCE)
            .toList();
    return due.isEmpty() ? null : then -> delete(due, then);
  }

  private void delete(List<RemoteSegment> segments, Completion<Done> then) {
    for (RemoteSegment segment : segments) {
      Invariant.check(manifests.lacks(segment), "I9: the manifest lists the %s", segment);
    }
    new Deletion(reign.host(), reign::write, segments, then).begin();
  }
}
