package io.millrace.tiering.lead;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/// Keeps the partition's manifest in the store up with the catalog, for a restore.
final class Manifests implements Duty {

  /// A manifest names all segments, so a long one is written less often.
  private static final long PAUSE_NANOS_A_SEGMENT = 1_000_000;

  private final Reign reign;
  private final Gaps gaps;
  private final LeaderCheck leader;
  private long writtenNanos;

  /// The segments that were already discarded when the stored manifest was decided.
  private Set<Uuid> discarded = Set.of();

  /// What the store has; null where this leader does not know.
  private @Nullable Content written;

  private record Content(
      int partitions,
      int replicas,
      Map<String, String> settings,
      Map<String, String> defaults,
      long logStartOffset,
      List<Chain.Link> links,
      List<RemoteSegment> trimmed) {}

  Manifests(Reign reign, Gaps gaps, LeaderCheck leader) {
    this.reign = reign;
    this.gaps = gaps;
    this.leader = leader;
  }

  /// Has the manifest written again.
  void invalidate() {
    written = null;
  }

  /// Selects the discarded segments that a recovery from the stored manifest does not need. It may
  /// need one that it does not list: a pending copy that has been compacted since.
  Predicate<RemoteSegment> obsolete(TierView view) {
    boolean current =
        written != null && view.isWhole() && written.links.equals(view.chain().links());
    return segment -> current || (written != null && discarded.contains(segment.id()));
  }

  /// Whether the stored manifest is known not to name the segment.
  boolean lacks(RemoteSegment segment) {
    return written != null
        && Chain.from(written.links, segment.startOffset()).stream()
            .takeWhile(link -> link.from() < segment.endOffset())
            .noneMatch(link -> link.segment().id().equals(segment.id()));
  }

  @Override
  public @Nullable Task decide(TierView view) {
    TopicIdPartition id = view.partition().id();
    MetadataImage image = reign.catalog().image();
    TopicImage topic = image.topics().getTopic(id.topicId());
    PartitionRegistration state = topic == null ? null : topic.partitions().get(id.partition());
    if (topic == null || state == null || !view.isWhole()) {
      return null;
    }
    Content now =
        new Content(
            topic.partitions().size(),
            state.replicas.length - state.removingReplicas.length,
            image
                .configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, id.topic())),
            reign.host().settings().topicDefaults(),
            view.log().logStartOffset(),
            view.chain().links(),
            retired(view));
    if (gaps.isManifestDivergent()) {
      return then -> replace(view, now, then);
    }
    boolean early =
        written != null
            && reign.host().nanos() - writtenNanos < written.links.size() * PAUSE_NANOS_A_SEGMENT;
    return early || now.equals(written) ? null : then -> write(view, now, then);
  }

  /// The live segments below the log start, which the trash may need.
  private static List<RemoteSegment> retired(TierView view) {
    long start = view.log().logStartOffset();
    return view.segments().all().size() == view.chain().links().size()
        ? List.of()
        : view.segments().all().stream()
            .filter(it -> it.isLive() && it.endOffset() <= start)
            .toList();
  }

  /// After a restore of all disks, the manifests of undone leader epochs would hide this leader's,
  /// so they are deleted. A deposed leader also finds a later manifest, and must keep it. The
  /// controller is asked too, because the catalog may have lost the successor's records.
  private void replace(TierView view, Content content, Completion<Done> then) {
    TopicIdPartition id = view.partition().id();
    StoreMetadata store = reign.host().store().metadata();
    Completion<Done> end =
        reign
            .host()
            .control()
            .then(
                done -> {
                  gaps.onManifestReplaced();
                  then.onDone(done);
                },
                failure -> {
                  invalidate();
                  then.onFailed(failure);
                });
    write(
        view,
        content,
        end.after(_ ->
            store.deleteDivergent(
                id,
                reign.leaderEpoch(),
                gaps.divergentEpoch(),
                gaps.undonePending(),
                this::confirmLeader,
                end)));
  }

  /// Any thread.
  void confirmLeader(Completion<Done> then) {
    Completion<Done> confirmed =
        reign.then(
            done -> {
              if (reign.view() instanceof TierView view
                  && gaps.isReconciled()
                  && view.segments().leaderEpoch() <= reign.leaderEpoch()) {
                then.onDone(done);
              } else {
                then.onFailed(Upload.overtaken());
              }
            },
            then);
    leader.confirm(
        reign, reign.then(_ -> reign.catalog().confirm(reign.partition().id(), confirmed), then));
  }

  /// A view: Kafka's class takes four times the memory of a segment in the catalog.
  private static <T> List<RemoteLogSegmentMetadata> metadataOf(
      List<T> all, Function<T, RemoteSegment> segment) {
    return new AbstractList<>() {
      @Override
      public RemoteLogSegmentMetadata get(int index) {
        return segment.apply(all.get(index)).metadata();
      }

      @Override
      public int size() {
        return all.size();
      }
    };
  }

  private void write(TierView view, Content content, Completion<Done> then) {
    Invariant.check(
        gaps.isReconciled() && view.isWhole(),
        "L9: a manifest is written only from a complete catalog");
    TopicIdPartition id = view.partition().id();
    discarded =
        view.segments().all().stream()
            .filter(RemoteSegment::isDiscarded)
            .map(RemoteSegment::id)
            .collect(Collectors.toSet());
    PartitionManifest manifest =
        new PartitionManifest(
            id,
            reign.leaderEpoch(),
            content.partitions,
            content.replicas,
            new TreeMap<>(content.settings),
            new TreeMap<>(content.defaults),
            content.logStartOffset,
            metadataOf(content.links, Chain.Link::segment),
            metadataOf(content.trimmed, it -> it),
            view.chain().compactedBelow());
    written = null;
    reign
        .host()
        .store()
        .writeManifest(
            manifest,
            reign.then(
                done -> {
                  written = content;
                  writtenNanos = reign.host().nanos();
                  then.onDone(done);
                },
                then));
  }
}
