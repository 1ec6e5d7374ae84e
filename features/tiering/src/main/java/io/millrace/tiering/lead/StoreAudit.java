package io.millrace.tiering.lead;

import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Lists a partition's objects periodically, so that a missing one is reported before a consumer
/// needs it. Also has a missing or damaged manifest written again.
final class StoreAudit implements Duty {

  private static final long MIN_INTERVAL_MS = 5_000;

  /// About one page of a listing. Larger partitions are listed less often.
  private static final int SEGMENTS_PER_INTERVAL = 50;

  private final Reign reign;
  private final Gaps gaps;
  private final Manifests manifests;
  private long auditedNanos;
  private final Map<Uuid, String> problems = new HashMap<>();

  StoreAudit(Reign reign, Gaps gaps, Manifests manifests) {
    this.reign = reign;
    this.gaps = gaps;
    this.manifests = manifests;
    this.auditedNanos = reign.host().nanos();
  }

  /// Names a missing or truncated object of a live segment; null if the last audit found none.
  @Nullable String problem(TierView view) {
    return view.chain().describeUnreadable(problems);
  }

  @Override
  public @Nullable Task decide(TierView view) {
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(reign.host().nanos() - auditedNanos);
    long intervals =
        elapsedMs / Math.max(MIN_INTERVAL_MS, reign.host().settings().retentionCheckMs());
    return intervals <= view.chain().links().size() / SEGMENTS_PER_INTERVAL
        ? null
        : then -> audit(view, then);
  }

  private void audit(TierView view, Completion<Done> then) {
    StoreMetadata store = reign.host().store().metadata();
    TopicIdPartition id = view.partition().id();
    List<RemoteSegment> serving = view.chain().links().stream().map(Chain.Link::segment).toList();
    store.compare(
        id,
        RemoteSegment.metadataOf(serving),
        reign.then(
            found -> {
              problems.clear();
              found.problems().forEach((segment, all) -> problems.put(segment, all.getFirst()));
              if (!problems.isEmpty()) {
                // The manifest may list replacements: the owner goes on compacting beside a drill.
                gaps.invalidate();
              }
              store.readManifest(
                  id,
                  reign.then(
                      manifest -> {
                        auditedNanos = reign.host().nanos();
                        if (manifest.intact().isEmpty()) {
                          manifests.invalidate();
                        }
                        then.onDone(Done.DONE);
                      },
                      then));
            },
            then));
  }
}
