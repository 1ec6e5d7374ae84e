package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PartitionChanges;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The partitions of one link that this broker leads.
public final class LinkMirror {
  private static final int MIN_METADATA_INTERVAL_MS = 200;

  /// Without a response for this long, a source broker may have been replaced.
  private static final int STALE_MS = 2_000;

  private final LinkHost host;
  private final SideTopicSaver tails;
  private final PartitionChanges changes;
  private final List<MirrorShard> shards = new ArrayList<>();
  private final LongAdder fetchedBytes = new LongAdder();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private List<Partition> led = List.of();
  private List<Set<MirrorPartition>> shares = List.of();
  private @Nullable RemoteMetadata source;
  private int leaderChecks;
  private volatile Link link;
  private volatile Map<Partition, MirrorPartition> mirrored = Map.of();
  private volatile String metadataError = "The source has not responded yet.";

  public LinkMirror(LinkHost host, Link link, SideTopicSaver tails) {
    this.host = host;
    this.link = link;
    this.tails = tails;
    this.changes = new PartitionChanges(host.broker().world().entropy().uuid().toString());
    List<EventLoop> loops = host.broker().world().loops();
    for (int i = 0; i < host.settings().fetchers(); i++) {
      shards.add(
          new MirrorShard(
              host, this, loops.get(Math.floorMod(link.name().hashCode() + i, loops.size()))));
    }
  }

  /// Follows the metadata.
  public void update(Link current, List<Partition> partitions) {
    if (!current.remoteClusterId().equals(link.remoteClusterId())
        || (current.isMesh() && !current.spec().remote().equals(link.spec().remote()))) {
      source = null;
      mirrored = Map.of();
    }
    link = current;
    led = partitions;
    Map<Partition, MirrorPartition> next = new LinkedHashMap<>();
    Map<String, LinkedTopic> topics = link.topics(host.image());
    for (Partition partition : partitions) {
      if (topics.get(partition.id().topic()) instanceof LinkedTopic topic
          && topic.isMirror()
          && !Link.isOrphan(host.image(), topic)) {
        next.put(
            partition,
            Objects.requireNonNullElseGet(
                mirrored.get(partition), () -> new MirrorPartition(partition, host.nanos())));
      }
    }
    mirrored = next;
    distribute();
    refresh();
  }

  public void onTick() {
    refresh();
    checkLeaders();
  }

  /// A source leader that is cut off from its cluster keeps responding without records or errors.
  /// Only the other brokers know its successor, so they are asked in turn.
  private void checkLeaders() {
    if (link.state().fetches()
        && source instanceof RemoteMetadata known
        && known.brokers().size() > 1) {
      List<Node> brokers = List.copyOf(known.brokers().values());
      completedFuture(brokers.get(Math.floorMod(leaderChecks++, brokers.size())))
          .thenCompose(broker -> host.remote(link).switchIfNewer(broker, known))
          .thenAccept(newer -> {
            if (newer) {
              requestMetadata();
            }
          });
    }
  }

  private void refresh() {
    assign();
    if (link.state().fetches()
        && mirrored.values().stream().anyMatch(it -> it.sinceCompleteMs(host.nanos()) > STALE_MS)) {
      requestMetadata();
    }
  }

  private void distribute() {
    shares = shards.stream().<Set<MirrorPartition>>map(_ -> new LinkedHashSet<>()).toList();
    if (link.state().fetches()) {
      for (MirrorPartition partition : mirrored.values()) {
        shares
            .get(
                Math.floorMod(
                    partition.key.topicId().hashCode() + partition.key.index(), shares.size()))
            .add(partition);
      }
    }
  }

  private void assign() {
    RemoteMetadata metadata = source;
    for (int i = 0; i < shards.size(); i++) {
      MirrorShard shard = shards.get(i);
      Set<MirrorPartition> share = shares.get(i);
      shard.loop().execute(() -> shard.assign(share, metadata));
    }
  }

  /// Any thread.
  void requestMetadata() {
    if (refreshing.compareAndSet(false, true)) {
      host.after(
          0,
          () ->
              host.metadata(link)
                  .whenComplete((metadata, failure) -> {
                    if (failure != null) {
                      metadataError = Requests.reason(failure);
                    } else if (metadata.clusterId().equals(link.remoteClusterId())
                        && (!link.isMesh()
                            || metadata
                                .identity()
                                .isSameCluster(host.ledger(link).last().remote()))) {
                      source = metadata;
                      assign();
                    }
                    host.after(MIN_METADATA_INTERVAL_MS, () -> refreshing.set(false));
                  }));
    }
  }

  String metadataError() {
    return metadataError;
  }

  void onBytes(int bytes) {
    fetchedBytes.add(bytes);
  }

  LogComparer comparer(LocalLog local, RemoteMetadata metadata, boolean waived) {
    var source = new SourceLog(host.remote(link), metadata, local.partition().id());
    return new LogComparer(host, link, local, source, waived);
  }

  MirrorRepair repair(LocalLog local, RemoteMetadata metadata, boolean waived) {
    link.requireCurrent(host.image());
    if (!link.state().fetches()) {
      throw new InvalidRequestException("The link has stopped mirroring.");
    }
    if (MetadataRestores.isUnconfirmed(host.image())) {
      throw new InvalidRequestException(
          "This cluster's metadata was restored, and may lack a switch, so nothing is truncated. If it was the primary, run failover. Otherwise confirm the restore; health shows the command.");
    }
    return new MirrorRepair(comparer(local, metadata, waived), tails);
  }

  public List<LinkedPartitionStatus> status() {
    List<LinkedPartitionStatus> rows = new ArrayList<>();
    for (Partition partition : led) {
      if (new PartitionLink(partition).position() instanceof PartitionLink.Position log) {
        MirrorPartition mirror = mirrored.get(partition);
        rows.add(
            new LinkedPartitionStatus(
                partition.id().topic(),
                partition.id().partition(),
                log.highWatermark(),
                log.switchOffset() < 0 ? null : log.switchOffset(),
                mirror != null && knowsLag(mirror) ? mirror.lastKnownLag() : null,
                mirror == null ? null : mirror.rpoMs(host.nanos()),
                log.writable(),
                log.drained(),
                mirror != null && mirror.verified,
                mirror == null ? null : mirror.error,
                mirror == null ? null : mirror.sourceEnd(),
                log.startOffset(),
                log.lastEpoch() < 0 ? null : log.lastEpoch(),
                log.compactedBelow()));
      }
    }
    return rows;
  }

  public PartitionChanges.Delta changes(PartitionChanges.Since known) {
    return changes.since(known, status());
  }

  private boolean knowsLag(MirrorPartition partition) {
    return link.state().fetches() && partition.knowsLag(host.nanos());
  }

  // For metrics, on any thread.

  public Link link() {
    return link;
  }

  public long fetchedBytes() {
    return fetchedBytes.sum();
  }

  public long lag() {
    return mirrored.values().stream().mapToLong(MirrorPartition::lastKnownLag).sum();
  }

  public long partitionsWithUnknownLag() {
    return mirrored.values().stream().filter(partition -> !knowsLag(partition)).count();
  }

  public long rpoMs() {
    long now = host.nanos();
    return mirrored.values().stream()
        .mapToLong(partition -> partition.minRpoMs(now))
        .max()
        .orElse(0);
  }

  public long failingPartitions() {
    return mirrored.values().stream().filter(partition -> partition.error != null).count();
  }

  public void close() {
    update(link, List.of());
  }
}
