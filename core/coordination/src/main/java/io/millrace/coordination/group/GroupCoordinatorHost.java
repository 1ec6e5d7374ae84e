package io.millrace.coordination.group;

import com.yammer.metrics.core.MetricsRegistry;
import io.millrace.coordination.group.rebalance.RebalanceHistory;
import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.coordination.shard.RuntimeSettings;
import io.millrace.coordination.shard.ShardHosting;
import io.millrace.coordination.shard.ShardLeadership;
import io.millrace.coordination.shard.TransactionVerifier;
import io.millrace.coordination.share.ShareLag;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.SideTopics;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard.DeletedTopic;
import org.apache.kafka.coordinator.group.GroupServiceBridge;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's group coordinator: Kafka's service over this room's adapters, following the metadata.
///
/// ```
///  made --start(image)--> serving --close()--> closed
/// ```
///
/// While it serves, [#onImage] makes it load the shards of the `__consumer_offsets` partitions that
/// this node comes to lead and unload those that it loses. `start`, `onImage` and `close` are
/// called one after the other, on the metadata loop; the service's methods may be called on any
/// thread, do not wait, and answer on the shard's loop.
public final class GroupCoordinatorHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinatorHost.class);

  private final ShardLeadership leadership;
  private final GroupCoordinatorConfig config;
  private final GroupConfigManager groupConfigs;
  private final ShardHosting hosting;
  private final CoordinatorBudget budget;
  private final RebalanceHistory rebalances;
  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final GroupCoordinatorService service;
  private final DeletedTopics deletedTopics;
  private final InitialOffsets initialOffsets;
  private final Metrics counted;
  private final CopiedOffsets copies = new CopiedOffsets();
  private volatile BiFunction<MetadataImage, String, CopyFence> fences = (_, _) -> CopyFence.NONE;
  private boolean serving;
  private volatile MetadataImage newest = MetadataImage.EMPTY;

  /// @param current the node's configuration as of now, with Kafka's keys; some may change while
  ///   the node runs
  /// @param shardLoops where the shards live; any of them may have several
  /// @param authorizer leaves out topics that a member may not see of those that its regular
  ///   expression matches
  /// @param verifier for offsets that are committed in transactions
  public GroupCoordinatorHost(
      World world,
      int nodeId,
      Supplier<? extends AbstractConfig> current,
      List<EventLoop> shardLoops,
      CoordinatorLogs logs,
      Optional<Plugin<Authorizer>> authorizer,
      TransactionVerifier verifier,
      Persister shareState,
      PartitionMetadataClient latestOffsets) {
    AbstractConfig config = new LiveConfig(current);
    this.leadership = new ShardLeadership(Topic.GROUP_METADATA_TOPIC_NAME, nodeId);
    this.config = new GroupCoordinatorConfig(config);
    this.budget = new CoordinatorBudget(world.budgets(), world.budgets().heap("groups"));
    this.rebalances = new RebalanceHistory(world.clock());
    ShareGroupConfig shareConfig = new ShareGroupConfig(config);
    this.groupConfigs = new GroupConfigManager(this.config, shareConfig);
    this.hosting =
        new ShardHosting(
            world, shardLoops, logs, verifier, new LostTimers(this::loopOf, this::setTimers));
    Time time = hosting.time();
    this.counted = new Metrics(time);
    GroupCoordinatorMetrics metrics = new GroupCoordinatorMetrics(new MetricsRegistry(), counted);

    Plugin<Authorizer> patternFilter =
        Plugin.wrapInstance(
            new PatternFilter(
                authorizer.map(Plugin::get).orElse(null),
                (client, topic) ->
                    SideTopics.contains(newest, topic)
                        || LinkedTopic.isHiddenFrom(client, newest, topic)),
            null,
            "");
    RuntimeSettings settings =
        new RuntimeSettings(
            "GroupCoordinator id=" + nodeId,
            this.config.offsetsLoadBufferSize(),
            Duration.ofMillis(this.config.offsetCommitTimeoutMs()),
            Compression.of(this.config.offsetTopicCompressionType()).build(),
            this.config.appendLingerMs(),
            this.config::cachedBufferMaxBytes);
    this.runtime =
        hosting.runtime(
            settings,
            () ->
                new GroupShardBuilder(
                        this.config,
                        groupConfigs,
                        world.clock(),
                        budget,
                        rebalances,
                        new CopiedOffsetFilter(
                            copies, () -> newest, topic -> fences.apply(newest, topic)))
                    .withAuthorizerPlugin(Optional.of(patternFilter)),
            copies,
            new PastAssignments(copies, time),
            metrics,
            budget);
    this.service =
        GroupServiceBridge.service(
            settings.logContext(),
            this.config,
            runtime,
            metrics,
            groupConfigs,
            shareState,
            hosting.timer(),
            latestOffsets,
            time);
    this.deletedTopics = new DeletedTopics(runtime, shardLoops.getFirst(), () -> newest);
    this.initialOffsets = new InitialOffsets(runtime, time, () -> newest.topics());
  }

  /// What the group handlers call. Answers COORDINATOR_NOT_AVAILABLE before [#start].
  public GroupCoordinator service() {
    return service;
  }

  /// What Kafka's service counts: commits, rebalances and others.
  public Metrics metrics() {
    return counted;
  }

  public RebalanceHistory rebalances() {
    return rebalances;
  }

  /// Omits the shards that fail.
  private static <T> CompletableFuture<List<T>> concat(List<CompletableFuture<List<T>>> shards) {
    List<CompletableFuture<List<T>>> parts =
        shards.stream().map(part -> part.exceptionally(_ -> List.of())).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> parts.stream().flatMap(part -> part.resultNow().stream()).toList());
  }

  /// Lists the groups that are named or may read one of the topics; all if both sets are empty.
  /// Fails if the shard is not loaded here. Any thread.
  public CompletableFuture<List<GroupSummary>> list(
      TopicPartition shard, Set<String> groups, Set<String> topics) {
    boolean all = groups.isEmpty() && topics.isEmpty();
    return runtime.scheduleReadOperation(
        "list-groups",
        shard,
        (state, committed) ->
            state.listGroups(List.of(), List.of(), committed).stream()
                .filter(it ->
                    all || groups.contains(it.groupId()) || GroupSummary.mayRead(state, it, topics))
                .map(listing -> GroupSummary.of(shard, state, listing))
                .toList());
  }

  /// Fails if the group's shard is no longer loaded here. Any thread.
  public CompletableFuture<GroupView> read(GroupSummary group) {
    return runtime.scheduleReadOperation(
        "read-group",
        group.shard(),
        (state, committed) -> {
          GroupView view = GroupView.of(state, group.listing(), committed);
          InitialOffsets.removeUnused(newest.topics(), view.offsets());
          return view;
        });
  }

  /// Fails if the shard is not loaded here. Any thread.
  public CompletableFuture<List<GroupActivity>> activity(int shard) {
    return runtime.scheduleReadOperation(
        "group-activity",
        new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard),
        (state, _) -> GroupActivity.of(state, copies));
  }

  /// See [GroupShardBridge#pendingProducers]. For the loaded shards. Any thread.
  public CompletableFuture<List<Long>> pendingProducers(BiPredicate<String, String> selected) {
    return concat(
        runtime.scheduleReadAllOperation(
            "pending-producers",
            (state, _) -> GroupShardBridge.of(state).pendingProducers(selected)));
  }

  /// The listener gets a deleted topic's id and one shard's offsets for it, on the shard's loop.
  /// They are deleted when its result completes.
  public void beforeOffsetsDeleted(
      BiFunction<Uuid, List<ImportedOffset>, CompletableFuture<?>> listener) {
    deletedTopics.listener = listener;
  }

  /// The offsets of those groups that this node coordinates. The read precedes all requests that
  /// are submitted later. Any thread.
  public CompletableFuture<List<ImportedOffset>> offsetsOfGroups(Collection<String> groups) {
    Map<Integer, List<String>> byShard =
        groups.stream()
            .collect(
                Collectors.groupingBy(service::partitionFor, TreeMap::new, Collectors.toList()));
    return concat(
        byShard.entrySet().stream()
            .map(shard ->
                runtime.scheduleReadOperation(
                    "read-offsets",
                    new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard.getKey()),
                    (state, committed) ->
                        shard.getValue().stream()
                            .flatMap(group -> ImportedOffset.of(state, group, committed).stream())
                            .toList()))
            .toList());
  }

  /// The offsets for a topic in the loaded shards. Any thread.
  public CompletableFuture<List<ImportedOffset>> offsetsOfTopic(String topic, Uuid topicId) {
    return concat(
        runtime.scheduleReadAllOperation(
            "read-offsets",
            (state, committed) ->
                ImportedOffset.ofAll(state, committed)
                    .filter(offset -> offset.partition().topic().equals(topic))
                    .filter(offset -> offset.mayBelongTo(topicId, state, committed))
                    .toList()));
  }

  /// Stores offsets regardless of group membership. The replacement of a copy is a copy. Any
  /// thread.
  ///
  /// @param decide gets the shard's groups, on its loop, and returns the offsets to store
  public CompletableFuture<Void> importOffsets(
      int shard, Function<List<GroupView>, List<ImportedOffset>> decide) {
    return write(
        shard,
        (state, nowMs) ->
            decide.apply(GroupView.of(state, Long.MAX_VALUE)).stream()
                .map(offset ->
                    replacesCopy(state, offset)
                        ? offset.toCopyRecord(nowMs)
                        : offset.toRecord(nowMs))
                .toList());
  }

  /// Like [#importOffsets], but marks all offsets as a link's copies.
  public CompletableFuture<Void> copyOffsets(
      int shard, Function<List<GroupActivity>, List<ImportedOffset>> decide) {
    return write(
        shard,
        (state, nowMs) ->
            decide.apply(GroupActivity.of(state, copies)).stream()
                .map(offset -> offset.toCopyRecord(nowMs))
                .toList());
  }

  public InitialOffsets initialOffsets() {
    return initialOffsets;
  }

  private boolean replacesCopy(GroupCoordinatorShard state, ImportedOffset offset) {
    TopicPartition id = offset.partition().topicPartition();
    return GroupShardBridge.of(state).offset(offset.group(), id.topic(), id.partition())
            instanceof OffsetAndMetadata stored
        && copies.isCopy(offset.group(), id, stored.committedOffset);
  }

  private CompletableFuture<Void> write(
      int shard, BiFunction<GroupCoordinatorShard, Long, List<CoordinatorRecord>> records) {
    return runtime.scheduleWriteOperation(
        "import-offsets",
        new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard),
        state ->
            new CoordinatorResult<>(
                records.apply(state, hosting.time().milliseconds()),
                null,
                null,
                /* replayRecords= */ true,
                /* isAtomic= */ false));
  }

  /// Selects the topics in which [CopiedOffsetFilter] refuses commits from before a switch.
  public void fenceCopies(BiFunction<MetadataImage, String, CopyFence> byTopic) {
    fences = byTopic;
  }

  /// Removes the members of a shard's selected classic and consumer groups. Their commits fail
  /// until they have rejoined at the committed offsets. Any thread.
  public CompletableFuture<Void> removeMembers(int shard, Predicate<GroupView> selected) {
    CompletableFuture<List<MemberRemoval>> found =
        runtime.scheduleReadOperation(
            "list-members",
            new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard),
            (state, _) ->
                GroupView.of(state, Long.MAX_VALUE).stream()
                    .filter(selected)
                    .map(MemberRemoval::of)
                    .toList());
    return found.thenCompose(removals ->
        CompletableFuture.allOf(
            removals.stream().map(it -> it.apply(service)).toArray(CompletableFuture<?>[]::new)));
  }

  /// Start offsets and lag of the share groups that this node coordinates. Any thread.
  public CompletableFuture<List<DescribeShareGroupOffsetsResponseGroup>> shareOffsets() {
    return shareOffsets(_ -> true);
  }

  public CompletableFuture<List<DescribeShareGroupOffsetsResponseGroup>> shareOffsets(
      Predicate<String> groups) {
    if (newest.topics().getTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME) == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    // The service does not use the request context here.
    return service
        .listGroups(null, new ListGroupsRequestData().setTypesFilter(List.of("share")))
        .thenCompose(listed -> {
          var parts =
              listed.groups().stream()
                  .filter(it -> groups.test(it.groupId()))
                  .map(it ->
                      service.describeShareGroupAllOffsets(
                          null,
                          new DescribeShareGroupOffsetsRequestGroup().setGroupId(it.groupId())))
                  .toList();
          return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
              .thenApply(_ -> parts.stream().map(it -> ShareLag.clamp(it.resultNow())).toList());
        });
  }

  public GroupCoordinatorConfig config() {
    return config;
  }

  /// The settings of single groups, as the metadata has them.
  public GroupConfigManager groupConfigs() {
    return groupConfigs;
  }

  /// Begins to serve. The number of partitions that groups are spread over is that of the offsets
  /// topic, or of the configuration while there is none; it stays the same until the node restarts.
  public void start(MetadataImage image) {
    TopicImage offsets = image.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME);
    int partitions =
        offsets == null ? config.offsetsTopicPartitions() : offsets.partitions().size();
    service.startup(() -> partitions);
    serving = true;
  }

  /// Follows the metadata. To be called when the partitions have followed already, so that a
  /// partition which the image gives to this node can be read.
  public void onImage(MetadataDelta delta, MetadataImage image) {
    if (!serving) {
      return;
    }
    newest = image;
    deletedTopics.onImage();
    TopicsDelta topics = delta.topicsDelta();
    if (topics != null) {
      budget.onImage(leadership, image);
      leadership.follow(topics, image, service::onElection, service::onResignation);
    }
    followGroupConfigs(delta, image);
    List<DeletedTopic> deleted = topics == null ? List.of() : deletedTopics(topics);
    if (deleted.isEmpty()) {
      service.onMetadataUpdate(delta, image);
    } else {
      onTopicsDeleted(deleted, delta, image);
    }
  }

  /// Unloads every shard; what waits is answered with NOT_COORDINATOR.
  @Override
  public void close() {
    if (serving) {
      serving = false;
      service.shutdown();
    }
  }

  private EventLoop loopOf(TopicPartition shard) {
    return hosting.loopOf(shard);
  }

  private CompletableFuture<Void> setTimers(TopicPartition shard) {
    return runtime.scheduleWriteOperation(
        "set-timers",
        shard,
        state -> {
          // The newest image: what has changed since the shard's own is still to be told to it.
          state.onLoaded(new KRaftCoordinatorMetadataImage(newest));
          return new CoordinatorResult<>(List.of());
        });
  }

  private void followGroupConfigs(MetadataDelta delta, MetadataImage image) {
    if (delta.configsDelta() == null) {
      return;
    }
    TreeMap<String, Properties> changed = new TreeMap<>();
    for (ConfigResource resource : delta.configsDelta().changes().keySet()) {
      if (resource.type() == ConfigResource.Type.GROUP) {
        changed.put(resource.name(), image.configs().configProperties(resource));
      }
    }
    changed.forEach((group, properties) -> {
      try {
        service.updateGroupConfig(group, properties);
      } catch (RuntimeException e) {
        LOG.error("The configuration of group {} is not usable and is ignored.", group, e);
      }
    });
  }

  private static List<DeletedTopic> deletedTopics(TopicsDelta topics) {
    TreeMap<Uuid, String> names = new TreeMap<>();
    for (Uuid id : topics.deletedTopicIds()) {
      TopicImage topic = topics.image().getTopic(id);
      if (topic != null) {
        names.put(id, topic.name());
      }
    }
    List<DeletedTopic> deleted = new ArrayList<>();
    names.forEach((id, name) -> deleted.add(new DeletedTopic(id, name)));
    return deleted;
  }

  /// The service would wait for the commit of every deleted offset, on the metadata loop, which is
  /// a standstill at best. So it gets an empty delta (all it keeps is the image), and the runtime
  /// gets the real one and the deletions from here.
  private void onTopicsDeleted(
      List<DeletedTopic> deleted, MetadataDelta delta, MetadataImage image) {
    service.onMetadataUpdate(new MetadataDelta.Builder().setImage(image).build(), image);
    runtime.onMetadataUpdate(
        new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
    deletedTopics.forget(deleted);
  }
}
