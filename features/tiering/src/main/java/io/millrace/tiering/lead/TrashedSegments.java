package io.millrace.tiering.lead;

import io.millrace.log.LogView;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import io.millrace.trash.ClusterTrash;
import java.util.List;
import java.util.Objects;

/// The live segments below the log start that the trash needs, in one leader epoch. The leader's
/// own trash has the removals of its epoch. Only other brokers may have earlier ones.
final class TrashedSegments {
  private final ClusterTrash cluster;
  private final long initialNanos;
  private final long initialStart;

  TrashedSegments(Reign reign, ClusterTrash cluster) {
    this.cluster = cluster;
    this.initialNanos = reign.host().nanos();
    this.initialStart =
        Objects.requireNonNullElse(
            TierView.ask(reign.partition(), LogView::logStartOffset), Long.MAX_VALUE);
  }

  /// The segments that end above this offset must stay.
  long keptFrom(TierView view) {
    long own = view.trashedFrom();
    long unknownBelow = Math.min(own, Math.min(initialStart, view.log().logStartOffset()));
    return view.segments().all().stream()
            .anyMatch(it -> it.isLive() && it.endOffset() <= unknownBelow)
        ? Math.min(own, cluster.keptFrom(view.partition().id(), initialNanos))
        : own;
  }

  List<RemoteSegment> all(TierView view) {
    if (view.segments().all().size() == view.chain().links().size()) {
      return List.of();
    }
    long from = keptFrom(view);
    long start = view.log().logStartOffset();
    return view.segments().all().stream()
        .filter(it -> it.isLive() && it.endOffset() > from && it.endOffset() <= start)
        .toList();
  }
}
