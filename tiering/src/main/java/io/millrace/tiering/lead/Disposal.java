package io.millrace.tiering.lead;

import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// Removes the segments that nobody needs. First the catalog discards them. Their objects stay for
/// `file.delete.delay.ms`, for reads that are under way, and until the manifest names them no more.
final class Disposal {

  private final Reign reign;
  private final Manifests manifests;

  Disposal(Reign reign, Manifests manifests) {
    this.reign = reign;
    this.manifests = manifests;
  }

  Duty.@Nullable Task decideDiscard(TierView view) {
    boolean tiered = view.config().tier().enabled();
    if (tiered && view.segments().all().size() == view.chain().links().size()) {
      return null;
    }
    Set<Uuid> serving = new HashSet<>();
    view.chain().links().forEach(link -> serving.add(link.segment().id()));
    boolean settled =
        view.isStartSettled()
            && (tiered || view.log().logStartOffset() == view.log().localStartOffset());
    // No upload of this leader is under way now, so one that is not finished never will be.
    List<Change> changes =
        view.segments().all().stream()
            .filter(segment -> !segment.isDiscarded())
            .filter(segment ->
                !segment.isLive() || (settled && (!tiered || isSpare(segment, serving, view))))
            .limit(Catalog.MOST_CHANGES)
            .map(segment ->
                Change.of(reign.host(), segment, RemoteLogSegmentState.DELETE_SEGMENT_STARTED))
            .toList();
    return changes.isEmpty() ? null : then -> reign.write(changes, then);
  }

  private static boolean isSpare(RemoteSegment segment, Set<Uuid> serving, TierView view) {
    return !serving.contains(segment.id())
        && segment.endOffset() <= Math.max(view.chain().endOffset(), view.log().logStartOffset());
  }

  Duty.@Nullable Task decideDeletion(TierView view) {
    if (view.segments().all().size() == view.chain().links().size()) {
      return null;
    }
    long nowMs = reign.host().nowMs();
    List<RemoteSegment> due =
        view.segments().all().stream()
            .filter(RemoteSegment::isDiscarded)
            .filter(segment ->
                Math.abs(nowMs - segment.changedMs()) >= view.config().fileDeleteDelayMs())
            .filter(manifests::lacks)
            .limit(Deletion.AT_ONCE)
            .toList();
    return due.isEmpty()
        ? null
        : then -> new Deletion(reign.host(), reign::write, due, then).begin();
  }
}
