package io.millrace.tiering.lead;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.lead.Garbage.Stop;
import io.millrace.tiering.lead.Garbage.Verdict;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.tiering.store.StoreMetadata.LatestManifest;
import io.millrace.tiering.store.StoreMetadata.StoredObject;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.trash.TrashRules;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Gathers the facts about the [Garbage] of a partition that this broker leads.
final class LiveCollection {

  /// Larger partitions are listed less often.
  private static final int SEGMENTS_PER_GRACE_PERIOD = 1_000;

  private final Reign reign;
  private final Manifests manifests;
  private final Copies copies;
  private final TrashRules trash;
  private final StoreMetadata store;
  private final TopicIdPartition id;
  private long listedNanos;
  private Set<StoredObject> unreferenced = Set.of();

  LiveCollection(Reign reign, Manifests manifests, Copies copies, TrashRules trash) {
    this.reign = reign;
    this.manifests = manifests;
    this.copies = copies;
    this.trash = trash;
    this.store = reign.host().store().metadata();
    this.id = reign.partition().id();
    this.listedNanos = reign.host().nanos();
  }

  /// The duty for the segments in the catalog.
  Duty.@Nullable Task decideSegments(TierView view) {
    if (view.segments().isAnnounced() && !view.chain().links().isEmpty()) {
      // An update that changes nothing lets every broker recognize the topic's later deletion.
      RemoteSegment any = view.chain().links().getLast().segment();
      return then -> reign.write(List.of(Change.retiring(reign.host(), any, false)), then);
    }
    if (view.config().tier().enabled()
        && view.segments().all().size() == view.chain().links().size()
        && view.segments().all().stream().noneMatch(RemoteSegment::retired)) {
      return null;
    }
    Garbage garbage = find(view, stops(view), Garbage.Listing.NONE);
    return garbage.isEmpty() ? null : then -> collect(view, garbage, then);
  }

  /// The duty for the objects that the catalog lacks.
  Duty.@Nullable Task decideOrphans(TierView view) {
    long periods =
        TimeUnit.NANOSECONDS.toMillis(reign.host().nanos() - listedNanos)
            / reign.host().settings().uploadGraceMs();
    if (!store.canList() || periods <= view.segments().all().size() / SEGMENTS_PER_GRACE_PERIOD) {
      return null;
    }
    return then -> store.list(id, reign.then(listing -> onListed(listing, then), then));
  }

  /// A successor names its uploads in the catalog first, so the confirmation follows the listing.
  private void onListed(StoreMetadata.Listing listing, Completion<Done> then) {
    Completion<LatestManifest> judge = reign.then(it -> collectOrphans(listing, it, then), then);
    if (reign.view() instanceof TierView view
        && listing.objects().stream().anyMatch(it -> view.segments().get(it.segmentId()) == null)) {
      Call<LatestManifest> read = done -> store.readManifest(id, done);
      Call<Done> confirm = manifests::confirmLeader;
      read.flatMap(manifest -> confirm.map(_ -> manifest)).start(judge);
    } else {
      judge.onDone(LatestManifest.NONE);
    }
  }

  private void collectOrphans(
      StoreMetadata.Listing listing, LatestManifest latest, Completion<Done> then) {
    if (!(reign.view() instanceof TierView view)) {
      then.onDone(Done.DONE);
      return;
    }
    Set<Stop> stops = stops(view);
    add(stops, Stop.UNUSABLE_MANIFEST, !isUsable(latest));
    add(stops, Stop.DIVERGED, listing.diverged());
    Set<Uuid> inManifest =
        latest.intact().stream()
            .flatMap(it -> Stream.concat(it.segments().stream(), it.trimmed().stream()))
            .map(it -> it.remoteLogSegmentId().id())
            .collect(Collectors.toSet());
    Garbage garbage =
        find(view, stops, new Garbage.Listing(listing.objects(), inManifest, unreferenced));
    unreferenced = Set.copyOf(garbage.unreferenced());
    listedNanos = reign.host().nanos();
    collect(view, garbage.orphans().isEmpty() ? Garbage.NONE : garbage, then);
  }

  private boolean isUsable(LatestManifest latest) {
    return latest.damagedEpoch() < 0
        && latest.intact().map(PartitionManifest::leaderEpoch).orElse(-1) == reign.leaderEpoch();
  }

  private Set<Stop> stops(TierView view) {
    boolean hasStart =
        view.config().tier().enabled() || view.log().logStartOffset() == view.localStartOffset();
    Set<Stop> stops = EnumSet.noneOf(Stop.class);
    add(stops, Stop.UNCONFIRMED_RESTORE, MetadataRestores.isUnconfirmed(reign.catalog().image()));
    add(stops, Stop.DEPOSED, view.segments().leaderEpoch() > reign.leaderEpoch());
    add(stops, Stop.GAP, !view.isWhole());
    add(stops, Stop.UNSETTLED_START, !(hasStart && view.isStartSettled()));
    return stops;
  }

  static void add(Set<Stop> stops, Stop stop, boolean applies) {
    if (applies) {
      stops.add(stop);
    }
  }

  private Garbage find(TierView view, Set<Stop> stops, Garbage.Listing listing) {
    long start = view.log().logStartOffset();
    Set<Uuid> inUse = new HashSet<>();
    view.chain().links().forEach(link -> inUse.add(link.segment().id()));
    view.segments().all().stream().filter(this::isUploading).forEach(it -> inUse.add(it.id()));
    Predicate<RemoteSegment> isUnread = it -> ageMs(it) >= view.config().fileDeleteDelayMs();
    return Garbage.find(
        new Garbage.Live(
            view.segments().all(),
            stops,
            new Garbage.Log(
                start,
                Math.max(start, view.chain().endOffset()),
                inUse,
                !view.config().tier().enabled() && allReplicasAreInSync(),
                isUnread.and(manifests.obsolete(view))),
            new Garbage.Trash(
                trash.isEnabled(id.topicId()),
                reign.host().world().clock().finalExpiryMs() - trash.retentionMs(),
                trash.erasedBelow(id),
                view.trashedFrom()),
            listing));
  }

  /// No task of this leader runs now. But without listings, a late upload would never be found.
  private boolean isUploading(RemoteSegment segment) {
    return !segment.isLive()
        && (copies.isStaged(segment)
            || (!store.canList() && ageMs(segment) < reign.host().settings().uploadGraceMs()));
  }

  private long ageMs(RemoteSegment segment) {
    return Math.abs(reign.host().nowMs() - segment.changedMs());
  }

  /// An offline replica may never see that tiering was disabled. If it is enabled again, that
  /// replica still needs the remote copies of the segments that it deleted.
  private boolean allReplicasAreInSync() {
    return reign.catalog().image().topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration state
        && state.isr.length == state.replicas.length;
  }

  private void collect(TierView view, Garbage garbage, Completion<Done> then) {
    long start = view.log().logStartOffset();
    if (view.config().tier().enabled() || start < view.localStartOffset()) {
      new Coverage(view.segments().all(), Set.of(), garbage.with(Verdict.DISCARD)).check(start);
    }
    for (RemoteSegment segment : garbage.with(Verdict.DELETE)) {
      Invariant.check(manifests.lacks(segment), "L3: the manifest lists the %s", segment);
    }
    reign.collector().collect(garbage, then);
  }
}
