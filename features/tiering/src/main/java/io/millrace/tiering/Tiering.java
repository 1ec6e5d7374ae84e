package io.millrace.tiering;

import io.millrace.peer.Peers;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.PartitionTier;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.host.TieringSettings;
import io.millrace.tiering.lead.DeletedTopics;
import io.millrace.tiering.lead.LeaderCheck;
import io.millrace.tiering.lead.Leadership;
import io.millrace.tiering.lead.Turns;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.restore.OwnerProbe;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.trash.FolderContents;
import io.millrace.trash.LogExtent;
import io.millrace.trash.RemoteTrash;
import io.millrace.trash.Trash;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Tiered storage of one broker: follows the metadata, and has each tiered replica looked after.
public final class Tiering implements RemoteTrash {

  /// The catalog's topic loses its useless beginning in steps of so many records.
  private static final long TRIM_RECORDS = 10_000;

  private final TierHost host;
  private final LeaderCheck leader;
  private final Trash trash;
  private final Supplier<TopicTable> hosted;
  private final Runnable createCatalog;
  private final Catalog catalog;
  private final RemoteCache cache;
  private final Turns tasks;
  private final Turns compactions;
  private final DeletedTopics deletedTopics;

  /// A monitor, asked under partitions' guards.
  private final Map<Partition, TieredReplica> replicas = new LinkedHashMap<>();

  /// Replicas of deleted topics, until their last upload has ended.
  private final Set<TieredReplica> deleted = new HashSet<>();

  /// What the broker hosted at the catalog's image.
  private TopicTable placed = TopicTable.EMPTY;

  private boolean lookDue;

  /// @param createCatalog asks the controller for [Catalog#TOPIC]; called until the topic is there
  public Tiering(
      TierHost host,
      Peers brokers,
      LeaderCheck leader,
      Supplier<TopicTable> hosted,
      Runnable createCatalog,
      Trash trash) {
    this.host = host;
    this.leader = leader;
    this.trash = trash;
    this.hosted = hosted;
    this.createCatalog = createCatalog;
    this.catalog = new Catalog(host, brokers, new CatalogNews());
    this.cache = new RemoteCache(host);
    this.tasks = new Turns(host.control(), () -> host.settings().leadersAtOnce());
    this.compactions = new Turns(host.control(), () -> 1);
    this.deletedTopics = new DeletedTopics(host, catalog, tasks, trash::rules);
  }

  public void start() {
    host.control().execute(this::onTick);
    host.control().execute(deletedTopics::listPeriodically);
    if (objectStore() instanceof ObjectSegmentStore store && !store.metadata().isReadOnly()) {
      new OwnerProbe(store.probes(), host.control())
          .serve(host.settings().clusterId(), this::topicIds, this::recheckOwners);
    }
  }

  private void recheckOwners(Set<String> topicIds) {
    replicas().stream()
        .filter(it -> topicIds.contains(it.partition().id().topicId().toString()))
        .forEach(TieredReplica::recheckOwner);
  }

  private Set<String> topicIds() {
    return replicas().stream()
        .map(it -> it.partition().id().topicId())
        .distinct()
        .map(Uuid::toString)
        .collect(Collectors.toSet());
  }

  /// Null with a plugin.
  public @Nullable ObjectSegmentStore objectStore() {
    return host.store() instanceof ObjectSegmentStore store ? store : null;
  }

  /// When the partitions have followed the image. Any thread.
  public void onImage(MetadataDelta delta, MetadataImage image) {
    TopicTable table = hosted.get();
    Set<Uuid> changed = new TreeSet<>();
    boolean matters = collectChanges(delta, image, changed);
    host.control()
        .execute(() -> {
          catalog.onImage(image);
          if (delta.topicsDelta() != null && !delta.topicsDelta().deletedTopicIds().isEmpty()) {
            Set<Uuid> gone = delta.topicsDelta().deletedTopicIds();
            replicas().stream()
                .filter(replica -> gone.contains(replica.partition().id().topicId()))
                .forEach(deleted::add);
            cache.dropTopics(gone);
          }
          placed = table;
          if (matters) {
            lookSoon();
          } else {
            changed.forEach(id -> lookAt(table.topic(id)));
          }
        });
  }

  /// Adds the changed topics to `into`.
  ///
  /// @return whether the change may affect other topics too
  private static boolean collectChanges(MetadataDelta delta, MetadataImage image, Set<Uuid> into) {
    boolean global = false;
    if (delta.topicsDelta() != null) {
      into.addAll(delta.topicsDelta().changedTopics().keySet());
      global = !delta.topicsDelta().deletedTopicIds().isEmpty();
    }
    if (delta.configsDelta() != null) {
      for (ConfigResource resource : delta.configsDelta().changes().keySet()) {
        if (resource.type() == ConfigResource.Type.TOPIC
            && image.topics().getTopic(resource.name()) instanceof TopicImage topic) {
          into.add(topic.id());
        } else {
          global = true;
        }
      }
    }
    TopicImage catalog = image.topics().getTopic(Catalog.TOPIC);
    return global || (catalog != null && into.contains(catalog.id()));
  }

  private void lookAt(@Nullable HostedTopic topic) {
    for (int i = 0; topic != null && i < topic.bound(); i++) {
      if (topic.partition(i) instanceof Partition partition && isTiered(partition)) {
        replicaOf(partition).look(false);
        if (catalog.image().topics().getTopic(Catalog.TOPIC) == null) {
          lookSoon();
        }
      }
    }
  }

  /// Any thread.
  public RemoteLog remoteLog(Partition partition) {
    return replicaOf(partition);
  }

  /// @param then gets the partitions that this broker leads, on another thread
  public void status(Consumer<List<TierStatus>> then) {
    host.control()
        .execute(() ->
            then.accept(
                replicas().stream().map(TieredReplica::status).filter(Objects::nonNull).toList()));
  }

  @Override
  public Split split(TopicIdPartition id, long offset, long localStart) {
    Chain chain =
        hosted.get().partition(id.topicPartition()) instanceof Partition partition
            ? replicaOf(partition).chain()
            : null;
    if (chain == null) {
      return new Split(Long.MAX_VALUE, 0);
    }
    return new Split(
        chain.links().stream()
            .takeWhile(link -> link.from() < offset)
            .mapToLong(link -> link.segment().timestampMs())
            .max()
            .orElse(-1),
        chain.from(offset).stream()
            .takeWhile(link -> link.from() < localStart)
            .mapToLong(Chain.Link::bytes)
            .sum());
  }

  @Override
  public CompletableFuture<FolderContents> contents(
      TopicIdPartition id, long start, long localStart) {
    CompletableFuture<FolderContents> result = new CompletableFuture<>();
    host.control()
        .execute(() ->
            catalog.confirm(
                id,
                host.control()
                    .then(
                        _ -> result.complete(summarize(id, start, localStart)),
                        result::completeExceptionally)));
    return result;
  }

  private FolderContents summarize(TopicIdPartition id, long start, long localStart) {
    if (!(catalog.segmentsOf(id) instanceof PartitionSegments known)) {
      return FolderContents.UNKNOWN;
    }
    List<RemoteSegment> segments =
        known.all().stream()
            .filter(it -> it.isLive() && it.endOffset() > start && it.startOffset() < localStart)
            .toList();
    return new FolderContents(
        start,
        segments.stream().mapToLong(RemoteSegment::timestampMs).min().orElse(-1),
        segments.stream().mapToLong(RemoteSegment::size).sum());
  }

  @Override
  public CompletableFuture<Void> restore(
      TopicIdPartition source, TopicIdPartition target, LogExtent log, long localStart) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    var restore =
        new RemoteRestore(
            host,
            catalog,
            target,
            Completion.of(_ -> result.complete(null), result::completeExceptionally));
    host.control().execute(() -> restore.begin(source, extent(log, localStart)));
    return result;
  }

  @Override
  public CompletableFuture<Long> firstAvailable(
      TopicIdPartition source, LogExtent log, long localStart) {
    CompletableFuture<Chain> found = new CompletableFuture<>();
    Completion<Chain> then = Completion.of(found::complete, found::completeExceptionally);
    host.control()
        .execute(
            () -> RemoteRestore.findChain(host, catalog, source, extent(log, localStart), then));
    return found.thenApply(chain -> chain.contiguousStart(localStart));
  }

  private static Chain.Extent extent(LogExtent log, long localStart) {
    return new Chain.Extent(log.start(), localStart, log.end(), log.leaderEpochs());
  }

  @Override
  public void onResolved(TopicIdPartition partition, Uuid source) {
    host.control().execute(() -> deletedTopics.resolve(partition, source));
  }

  public TierTraffic traffic() {
    return host.traffic();
  }

  /// How much of `tier.cache.bytes` is taken. Any thread.
  public long cacheBytes() {
    return cache.bytes();
  }

  /// Any thread.
  public void close() {
    catalog.close();
    host.close();
  }

  private TieredReplica replicaOf(Partition partition) {
    synchronized (replicas) {
      return replicas.computeIfAbsent(
          partition,
          _ ->
              new TieredReplica(
                  host,
                  catalog,
                  cache,
                  partition,
                  leader,
                  reign ->
                      new Leadership(reign, cache, tasks, compactions, leader, trash.rules())));
    }
  }

  private List<TieredReplica> replicas() {
    synchronized (replicas) {
      return List.copyOf(replicas.values());
    }
  }

  private void onTick() {
    TieringSettings settings = host.settings();
    host.control().after(settings.lookMs(), this::onTick);
    catalog.onTick();
    cache.dropIdle();
    lookAtAll(true);
    catalog.firstNeededOffsets().forEach(this::maybeTrim);
  }

  /// Once for all that happens until the lane comes to it.
  private void lookSoon() {
    if (!lookDue) {
      lookDue = true;
      host.control()
          .execute(() -> {
            lookDue = false;
            hosted.get().partitions().stream().filter(this::isTiered).forEach(this::replicaOf);
            lookAtAll(false);
          });
    }
  }

  /// Also a partition whose remote segments are yet to be deleted.
  private boolean isTiered(Partition partition) {
    return partition.remoteLog() != null
        || (catalog.segmentsOf(partition.id()) instanceof PartitionSegments segments
            && !segments.all().isEmpty());
  }

  private void lookAtAll(boolean expire) {
    List<TieredReplica> all = replicas();
    for (TieredReplica replica : all) {
      replica.look(expire);
      maybeRemove(replica);
    }
    deletedTopics.look();
    if (!all.isEmpty() && catalog.image().topics().getTopic(Catalog.TOPIC) == null) {
      createCatalog.run();
    }
  }

  /// A replica that has left stays until the image has come that tells why.
  private void maybeRemove(TieredReplica replica) {
    Partition partition = replica.partition();
    if (!new PartitionTier(partition).hasLeft()
        || !replica.isIdle()
        || placed.partition(partition.topicPartition()) == partition) {
      return;
    }
    synchronized (replicas) {
      replicas.remove(partition);
    }
    if (deleted.remove(replica)) {
      deletedTopics.track(partition.id(), Math.max(0, partition.leaderEpoch()));
    }
  }

  private void maybeTrim(TopicPartition shard, long firstNeededOffset) {
    Partition partition = hosted.get().partition(shard);
    if (partition != null && firstNeededOffset - partition.logStartOffset() >= TRIM_RECORDS) {
      partition.deletions().deleteRecords(firstNeededOffset);
    }
  }

  private final class CatalogNews implements Catalog.Listener {
    @Override
    public void onChange(TopicIdPartition id) {
      Partition partition = hosted.get().partition(id.topicPartition());
      if (partition != null && partition.id().equals(id)) {
        replicaOf(partition).look(false);
      }
    }

    @Override
    public void onLoaded() {
      lookSoon();
    }
  }
}
