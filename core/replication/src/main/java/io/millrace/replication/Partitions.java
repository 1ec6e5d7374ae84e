package io.millrace.replication;

import io.millrace.directories.DeletionReason;
import io.millrace.directories.LogDirectories;
import io.millrace.log.LogEnvironment;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.image.ImageListener;
import io.millrace.peer.Leaders;
import io.millrace.peer.Peers;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.fetcher.ReplicaFetchers;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.LateReplicas;
import io.millrace.replication.hosted.ReplicaPlacement;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.lease.LeaderLease;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.move.DirectoryMoves;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.policy.PolicySource;
import io.millrace.replication.region.RegionLinks;
import io.millrace.replication.repair.CorruptionRepairs;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.report.PlacementReports;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.PeriodicTask;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsDelta;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All partitions of this broker: a function of the metadata image.
///
/// Changes come on the metadata loop, one image at a time, and are complete (files created, leaders
/// leading) before the image is shown to clients, so that the metadata never names a leader here
/// that does not serve yet. Some replicas lead later: one whose log is being truncated or compared,
/// and one that could not be created ([LateReplicas]). The first image loads the logs; images that
/// arrive meanwhile wait for that. Readers take the [TopicTable].
public final class Partitions implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(Partitions.class);

  private final int brokerId;
  private final LogDirectories directories;
  private final LogEnvironment environment;
  private final TopicPolicies settings;
  private final EventLoop reportLoop;
  private final BrokerServices services;
  private final ReplicaLogs logs;
  private final MissingReplicas missing;
  private final DirectoryMoves moves;
  private final PeriodicTask ticks;
  private final TrafficBook traffic = new TrafficBook();
  private volatile TopicTable table = TopicTable.EMPTY;
  private volatile boolean stopped;

  /// Whether a controlled shutdown is under way.
  private volatile boolean departing;

  /// On the metadata loop.
  private final ReplicaFetchers fetchers;

  private final DeferredJoins joins;
  private final IncomingCopies copies;

  private volatile MetadataImage lastImage = MetadataImage.EMPTY;

  // On the metadata loop.
  private final ArrayDeque<Runnable> waitingForLoad = new ArrayDeque<>();
  private boolean loadStarted;
  private boolean loaded;

  private final PlacementReports placements;
  private final EventLoop metadataLoop;
  private final LoadListener loadListener;
  private final List<ImageListener> followers;

  /// @param peers the way to the brokers that leaders are fetched from
  /// @param brokerEpoch of this incarnation, negative while it is not registered
  /// @param metadataLoop where images arrive
  /// @param reportLoop where reports to the controller are prepared and repeated
  /// @param followers see each image when the partitions have followed it
  public Partitions(
      int brokerId,
      LogDirectories directories,
      LogEnvironment environment,
      TopicSettings.Source settings,
      ReplicationSettings replication,
      Peers peers,
      LongSupplier brokerEpoch,
      Lease session,
      ControllerReports reports,
      EventLoop metadataLoop,
      EventLoop reportLoop,
      LoadListener loadListener,
      List<ImageListener> followers) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.environment = environment;
    this.settings = new TopicPolicies(settings);
    this.services =
        new BrokerServices(
            brokerId,
            directories,
            environment,
            replication,
            peers,
            brokerEpoch,
            session,
            reports,
            reportLoop,
            partition -> table.partition(partition),
            () -> table.partitions().forEach(it -> it.transitions().onBrokers()));
    this.fetchers = new ReplicaFetchers(services);
    this.joins = new DeferredJoins(fetchers);
    this.placements = new PlacementReports(brokerId, reports);
    this.missing = new MissingReplicas(brokerId, directories, placements);
    Consumer<List<TopicIdPartition>> host = late -> services.roles().during(() -> hostLate(late));
    this.copies =
        new IncomingCopies(
            brokerId, directories, peers, () -> lastImage, metadataLoop, fetchers, host);
    this.logs =
        new ReplicaLogs(
            brokerId,
            directories,
            environment,
            services,
            new LateReplicas(metadataLoop, host),
            missing,
            copies);

    this.moves =
        new DirectoryMoves(
            directories,
            environment,
            services.quotas().directories(),
            reportLoop,
            placements::report);
    // Twice in replica.lag.time.max.ms, as in Kafka.
    this.ticks =
        new PeriodicTask(
            Math.max(1, replication.lagTimeMaxNanos() / 2_000_000), services::tickLeaders);
    this.metadataLoop = metadataLoop;
    this.reportLoop = reportLoop;
    this.loadListener = loadListener;
    this.followers = List.copyOf(followers);
  }

  /// Lets a feature add rules to the policy of each topic. Before the first image.
  public void addPolicySource(PolicySource source) {
    settings.add(source);
  }

  public int brokerId() {
    return brokerId;
  }

  /// What this broker hosts. Any thread.
  public TopicTable table() {
    return table;
  }

  /// Whether the metadata names this broker as the partition's leader. Any thread.
  public boolean isElected(TopicPartition id) {
    return !stopped && Leaders.of(lastImage, id) == brokerId;
  }

  /// How many fetches of this broker's followers another broker has answered. Any thread.
  public long fetchesAnsweredBy(int broker) {
    return fetchers.answered(broker);
  }

  /// See [ReplicaFetchers#isResponding].
  public boolean isLeaderResponding(int broker) {
    return fetchers.isResponding(broker);
  }

  /// See [ReplicaFetchers#failedPartitions].
  public int failedFollowers() {
    return fetchers.failedPartitions();
  }

  /// The round trip to a broker that this one has fetched from; -1 if unknown. Any thread.
  public long roundTripNanosTo(int broker) {
    return fetchers.roundTripNanos(broker);
  }

  public LeaderLease lease() {
    return services.lease();
  }

  public RegionLinks regionLinks() {
    return services.links();
  }

  /// Repairs corrupt batches of the replicas here. Any thread.
  public CorruptionRepairs repairs() {
    return services.repairs();
  }

  /// What went through all partitions that this broker has hosted. Any thread.
  public TrafficBook traffic() {
    return traffic;
  }

  public DeferredJoins deferredJoins() {
    return joins;
  }

  public IncomingCopies incomingCopies() {
    return copies;
  }

  public MissingReplicas missing() {
    return missing;
  }

  public LogDirectories directories() {
    return directories;
  }

  /// The first image decides what belongs here: it must not be older than this process's
  /// registration.
  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (loaded) {
      follow(delta, image, manifest);
      return;
    }
    waitingForLoad.add(() -> follow(delta, image, manifest));
    if (!loadStarted) {
      loadStarted = true;
      loadListener.beforeLoad(
          image,
          restored ->
              directories.load(
                  environment,
                  topic -> settings.of(image, topic).log(),
                  logs.verdict(image, restored),
                  metadataLoop,
                  (found, failure) -> onLoad(image, restored, found, failure)));
    }
  }

  private void onLoad(
      MetadataImage first, boolean restored, List<HostedLog> found, @Nullable IOException failure) {
    if (failure == null) {
      LOG.info("loaded {} logs", found.size());
      loaded = true;
      loadListener.onOpened(first, found);
      missing.onLoaded(first.topics(), restored);
      ticks.start(reportLoop);
      for (Runnable step = waitingForLoad.poll(); step != null; step = waitingForLoad.poll()) {
        step.run();
      }
      moves.resume(table);
      found.forEach(services.repairs()::onLoaded);
    }
    loadListener.onLoaded(failure);
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    followers.forEach(follower -> follower.onLeaderChange(leaderId, epoch));
  }

  /// Roles are written into the log last: clients wait for the image.
  private void follow(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    services.roles().during(() -> takeOver(delta, image, manifest));
  }

  private void takeOver(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    services.onImage(image);
    if (delta.clusterDelta() != null) {
      services.links().onBrokers(image.cluster());
      services.lease().onBrokers(image.cluster());
      fetchers.onBrokerCount(image.cluster().brokers().size());
    }
    lastImage = image;
    apply(delta, image);
    joins.onImage(delta.image().cluster(), image.cluster());
    if (delta.clusterDelta() != null) {
      // Whoever was waited for may be fenced now, whoever was fenced may join.
      table.partitions().forEach(it -> it.transitions().onBrokers());
    }
    placements.onImage(image.topics(), image.cluster(), services.isRegistered());
    for (ImageListener follower : followers) {
      follower.onImage(delta, image, manifest);
    }
    services.onNews();
  }

  private void apply(MetadataDelta delta, MetadataImage image) {
    TopicsDelta topics = delta.topicsDelta();
    if (topics != null) {
      missing.onImage(image.topics());
      TopicTable.Draft draft = table.draft();
      deleteTopics(draft, topics.deletedTopicIds());
      for (TopicDelta topic :
          topics.changedTopics().values().stream()
              .sorted(Comparator.comparing(TopicDelta::name))
              .toList()) {
        apply(draft, image, topic);
      }
      table = draft.publish();
    }
    ConfigurationsDelta configs = delta.configsDelta();
    if (configs != null) {
      if (TopicPolicies.changesBrokers(configs)) {
        services.quotas().follow(image, brokerId);
      }
      services.quotas().followReassignments(configs.changes().keySet(), image.configs(), brokerId);
      for (HostedTopic topic : settings.affected(table, delta, image)) {
        reconfigure(topic, settings.of(image, topic.name()));
      }
    }
    fetchers.begin();
  }

  private void hostLate(List<TopicIdPartition> replicas) {
    if (stopped) {
      return;
    }
    TopicTable.Draft draft = table.draft();
    for (TopicIdPartition id : replicas) {
      TopicImage topic = lastImage.topics().getTopic(id.topicId());
      PartitionRegistration registration =
          topic == null ? null : topic.partitions().get(id.partition());
      if (registration != null && draft.partition(id.topicId(), id.partition()) == null) {
        ReplicaPlacement placement = ReplicaPlacement.of(registration, brokerId);
        if (placement.here()) {
          apply(draft, id, registration, placement, settings.of(lastImage, id.topic()));
        }
      }
    }
    table = draft.publish();
    fetchers.begin();
  }

  /// Whether the metadata has the registration of this incarnation. For followers of images.
  public boolean isRegistered() {
    return services.isRegistered();
  }

  private void apply(TopicTable.Draft draft, MetadataImage image, TopicDelta topic) {
    TopicSettings topicSettings = null;
    for (Map.Entry<Integer, PartitionRegistration> change :
        new TreeMap<>(topic.partitionChanges()).entrySet()) {
      int index = change.getKey();
      ReplicaPlacement placement = ReplicaPlacement.of(change.getValue(), brokerId);
      if (placement.here()) {
        if (topicSettings == null) {
          topicSettings = settings.of(image, topic.name());
        }
        TopicIdPartition id = new TopicIdPartition(topic.id(), index, topic.name());
        apply(draft, id, change.getValue(), placement, topicSettings);
      } else if (draft.partition(topic.id(), index) instanceof Partition partition) {
        draft.remove(topic.id(), index);
        int handoverEpoch =
            ReplicaPlacement.handoverEpoch(
                topic.image().partitions().get(index), change.getValue(), brokerId);
        delete(
            Map.of(
                partition,
                new DeletionReason.Reassigned(partition.highWatermark(), handoverEpoch)));
      }
    }
  }

  private void apply(
      TopicTable.Draft draft,
      TopicIdPartition id,
      PartitionRegistration registration,
      ReplicaPlacement placement,
      TopicSettings topicSettings) {
    if (copies.awaitsSize(id, registration)) {
      return;
    }
    Partition partition = draft.partition(id.topicId(), id.partition());
    if (partition == null) {
      boolean onlyReplica = registration.replicas.length == 1;
      partition = logs.host(id, placement, topicSettings, onlyReplica);
      if (partition == null) {
        return;
      }
      traffic.onHosted(id.topic(), partition);
      draft.add(partition);
      placements.onHosted(partition, placement.directory(), onlyReplica);
    } else if (placement.isLost()) {
      // The report of the loss was still in flight when the replica was created.
      placements.report(partition);
    }
    copies.onHosted(partition);
    LeaderState state = LeaderState.of(registration);
    partition.transitions().apply(state, topicSettings);
    joins.onChange(partition);
    if (departing && !state.isInSync(brokerId)) {
      fetchers.unfollow(partition);
    } else {
      fetchers.onState(partition, state);
    }
  }

  private void deleteTopics(TopicTable.Draft draft, Set<Uuid> topicIds) {
    Map<Partition, DeletionReason> reasons = new LinkedHashMap<>();
    for (Uuid topicId : topicIds) {
      HostedTopic topic = draft.topic(topicId);
      for (int i = 0; topic != null && i < topic.bound(); i++) {
        if (topic.partition(i) instanceof Partition it) {
          draft.remove(topicId, i);
          reasons.put(it, new DeletionReason.TopicDeleted(it.highWatermark(), it.isInSync()));
        }
      }
    }
    delete(reasons);
  }

  private void delete(Map<Partition, DeletionReason> reasons) {
    reasons.forEach(this::retire);
    logs.delete(reasons);
  }

  private void retire(Partition partition, DeletionReason reason) {
    TopicIdPartition id = partition.id();
    PartitionRegistration assigned = lastImage.topics().getPartition(id.topicId(), id.partition());
    Invariant.check(
        reason instanceof DeletionReason.TopicDeleted
            || (assigned != null && !ReplicaPlacement.of(assigned, brokerId).here()),
        "%s is deleted for good, but was not reassigned",
        id);
    partition.transitions().retire();
    traffic.onLeft(partition.id().topic(), partition);
    placements.forget(partition);
    joins.forget(partition);
    copies.forget(id);
    fetchers.unfollow(partition);
    moves.cancel(partition.topicPartition());
  }

  private void reconfigure(HostedTopic topic, TopicSettings topicSettings) {
    for (int i = 0; i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      if (partition == null) {
        continue;
      }
      try {
        directories.notes().admit(topicSettings.log());
        partition.transitions().configure(topicSettings);
        joins.onChange(partition);
        fetchers.reconsider(partition);
      } catch (IOException e) {
        LOG.error("{} cannot be configured", partition.topicPartition(), e);
        directories.fail(partition.hosted().directory(), e);
      }
    }
  }

  /// A log directory has failed: its partitions are no longer served. Any thread.
  public void onOffline(LogDirectory directory) {
    List<Partition> failed =
        table.partitions().stream()
            .filter(partition -> partition.hosted().directory() == directory)
            .toList();
    services.roles().during(() -> failed.forEach(it -> it.transitions().takeOffline()));
    // Each request of a fetch session counts as a fetch of all partitions that remain in it.
    metadataLoop.execute(() -> failed.forEach(fetchers::unfollow));
  }

  /// Followers tell their leaders that a directory is impaired, or has recovered. Any thread.
  public void onImpairmentChange(LogDirectory directory) {
    metadataLoop.execute(() -> {
      table.partitions().stream()
          .filter(partition -> partition.hosted().directory() == directory)
          .forEach(fetchers::restart);
      fetchers.begin();
    });
  }

  /// A controlled shutdown begins. What the controller takes this broker out of the in-sync
  /// replicas of, it follows no more: it would not come back into them, and the new leaders have
  /// clients to answer just then. What it lacks it fetches after its next start. Any thread.
  public void depart() {
    departing = true;
  }

  /// The broker is shutting down: nobody is served any more.
  public void stopServing() {
    stopped = true;
    metadataLoop.execute(fetchers::close);
    metadataLoop.execute(copies::close);
    services.roles().during(() -> table.partitions().forEach(it -> it.transitions().stopServing()));
    ticks.stop();
    moves.close();
    services.links().close();
    services.lease().close();
    services.repairs().close();
  }

  /// The replicas that move between this broker's log directories.
  public DirectoryMoves moves() {
    return moves;
  }

  public ReplicationSettings settings() {
    return services.settings();
  }

  public ReplicationQuotas quotas() {
    return services.quotas();
  }

  /// What fetchers ask of this broker.
  FetcherHost fetcherHost() {
    return services;
  }
}
