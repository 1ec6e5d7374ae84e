package io.millrace.metadata;

import io.millrace.log.hosted.HostedLog;
import io.millrace.metadata.broker.BrokerIdentity;
import io.millrace.metadata.broker.BrokerLifecycle;
import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.broker.RegionStartCheck;
import io.millrace.metadata.broker.RestoreCheck;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.controller.Activation;
import io.millrace.metadata.controller.ActiveController;
import io.millrace.metadata.controller.BlockedElections;
import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.controller.ControllerLocator;
import io.millrace.metadata.controller.ControllerRegistrar;
import io.millrace.metadata.controller.KnownVoters;
import io.millrace.metadata.controller.LeaderConnection;
import io.millrace.metadata.controller.LocalController;
import io.millrace.metadata.controller.MetadataBypass;
import io.millrace.metadata.controller.RegionSupportWarning;
import io.millrace.metadata.controller.ThrottleExpiry;
import io.millrace.metadata.evidence.BrokerEvidence;
import io.millrace.metadata.evidence.ClusterStop;
import io.millrace.metadata.evidence.LeaderEvidence;
import io.millrace.metadata.format.BootstrapFile;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.ClusterMarkerWriter;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.image.ImageLoader;
import io.millrace.metadata.image.OldNodeWarning;
import io.millrace.metadata.image.SinceRegistration;
import io.millrace.metadata.image.SnapshotSchedule;
import io.millrace.metadata.raft.KafkaTime;
import io.millrace.metadata.raft.RaftHost;
import io.millrace.metadata.recovery.FormerVoterFence;
import io.millrace.peer.ClusterPeers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// One node's share of the control plane, assembled: every node follows the metadata log; a
/// controller votes in its quorum and hosts a controller; a broker keeps itself registered. Opened
/// once, started once, closed once, by the node's assembly; the accessors may be used from any
/// thread.
public final class QuorumNode {

  /// What a node has that is a broker.
  ///
  /// @param lifecycle keeps it registered
  /// @param producerIds what it gives to producers
  private record BrokerRole(BrokerLifecycle lifecycle, Lease session, ProducerIds producerIds) {}

  private final World world;
  private final int nodeId;
  private final String clusterId;
  private final EventLoop metadataLoop;
  private final EventLoop controlLoop;
  private final RaftHost raft;
  private final ActiveController channel;
  private final ImageLoader images;
  private final SnapshotSchedule snapshots;
  private final @Nullable ControllerRole controller;
  private final @Nullable BrokerRole broker;
  private final KnownVoters locator;
  private final MetadataBypass bypass;
  private final ClusterMarkerWriter markers;
  private final RestoreCheck restoreCheck;

  private QuorumNode(
      World world,
      QuorumSettings settings,
      NodeIdentity identity,
      QuorumEndpoints endpoints,
      ClusterPeers peers,
      long previousBrokerEpoch,
      BiConsumer<String, Throwable> onFault)
      throws IOException {
    this.world = world;
    this.nodeId = identity.nodeId();
    this.clusterId = identity.clusterId();
    AbstractConfig config = settings.config();
    metadataLoop = world.dedicatedLoop("metadata");
    controlLoop = world.controlLoop();
    int heartbeatMs = config.getInt(KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG);
    raft = RaftHost.open(world, settings, identity, endpoints, peers.quorum(), onFault);
    // The order in which these three register with the raft client matters: ActiveController.
    ControllerHost host =
        settings.isController()
            ? ControllerHost.open(
                world,
                settings,
                identity,
                raft,
                BootstrapFile.read(world.disk(), identity.metadataDirectory()),
                this::image,
                this::refusal,
                onFault)
            : null;
    images =
        new ImageLoader(
            metadataLoop,
            KafkaTime.wall(world.clock()),
            identity.nodeId(),
            raft.client()::highWatermark,
            raft.client()::kraftVersion,
            RegionSettings.supportedConfigs(),
            onFault);
    locator = new KnownVoters(raft, peers.controllers().listener(), images::image);
    channel =
        new ActiveController(
            world,
            controlLoop,
            identity.nodeId(),
            host == null ? null : new LocalController(host, identity.nodeId(), heartbeatMs),
            peers.controllers(),
            locator);
    if (host != null) {
      raft.client()
          .register(
              new Activation(
                  nodeId,
                  host.controller(),
                  incarnationIfMissing(),
                  world.entropy().stream("producer-id-gap"),
                  raft));
    }
    raft.client().register(images);
    raft.client().register(channel);
    bypass =
        new MetadataBypass(
            controlLoop,
            identity,
            raft,
            images,
            channel,
            new LeaderConnection(peers.controllers(), controlLoop, locator, "node-" + nodeId));
    markers =
        new ClusterMarkerWriter(
            world,
            metadataLoop,
            identity.directoryIds().keySet(),
            raft.history(),
            raft.commits()::commitPoint);
    restoreCheck = new RestoreCheck(metadataLoop, channel, images::image, raft.history());
    images.add((_, image, _) -> raft.history().onImage(image));
    images.add((delta, image, _) -> markers.onImage(delta, image));
    images.add(new OldNodeWarning(metadataLoop));
    snapshots = new SnapshotSchedule(world, metadataLoop, raft, config);
    controller =
        host == null
            ? null
            : new ControllerRole(
                host,
                registrar(world, config, identity, endpoints),
                new BrokerEvidence(
                    world,
                    controlLoop,
                    identity.nodeId(),
                    settings.interBrokerListenerName(),
                    channel),
                new LeaderEvidence(world, controlLoop, identity.nodeId(), raft, locator),
                new BlockedElections(identity.nodeId(), host.controller()),
                new ThrottleExpiry(identity.nodeId(), metadataLoop, world.clock(), host),
                new RegionSupportWarning(config.originals(), locator::mayBeVoter),
                new FormerVoterFence(controlLoop, raft, peers.controllers()));
    broker =
        settings.isBroker()
            ? brokerRole(world, config, identity, endpoints, previousBrokerEpoch)
            : null;
  }

  /// A backup from before an upgrade has no incarnation id, but belongs to the directories'
  /// cluster.
  private Uuid incarnationIfMissing() {
    Uuid marked = raft.history().incarnation();
    return ClusterIncarnation.isKnown(marked) && raft.client().logEndOffset() > 0
        ? marked
        : id(world);
  }

  private static boolean unstable(AbstractConfig config) {
    return config.getBoolean(ServerConfigs.UNSTABLE_FEATURE_VERSIONS_ENABLE_CONFIG);
  }

  private ControllerRegistrar registrar(
      World world, AbstractConfig config, NodeIdentity identity, QuorumEndpoints endpoints) {
    return new ControllerRegistrar(
        controlLoop, channel, identity.nodeId(), id(world), endpoints, unstable(config));
  }

  private BrokerRole brokerRole(
      World world,
      AbstractConfig config,
      NodeIdentity identity,
      QuorumEndpoints endpoints,
      long previousBrokerEpoch) {
    Map<Path, Uuid> logDirs = identity.logDirectoryIds();
    int intervalMs = config.getInt(KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG);
    long sessionMs = config.getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
    // Half of the slack is for a late response. In the other half, followers copy the last records.
    var session = new Lease((intervalMs + sessionMs) / 2 * 1_000_000);
    BrokerLifecycle lifecycle =
        new BrokerLifecycle(
            controlLoop,
            world.clock(),
            channel,
            new BrokerIdentity(
                identity.clusterId(),
                identity.nodeId(),
                id(world),
                endpoints.broker(),
                List.copyOf(logDirs.values()),
                cordoned(config, logDirs),
                config.getString(ServerConfigs.BROKER_RACK_CONFIG),
                previousBrokerEpoch,
                unstable(config),
                AddedTopicSettings.cachesWrites(config.originals())),
            intervalMs,
            session);
    raft.reportPlainWrites(lifecycle.plainWrites()::areRecent);
    // Before all other listeners, so that a broker that fails the check loads no partition.
    images.add(
        new RegionStartCheck(
            config.originals(),
            lifecycle::isRegisteredIn,
            id -> id != nodeId && locator.isVoter(id)));
    return new BrokerRole(
        lifecycle,
        session,
        new ProducerIds(controlLoop, channel, identity.nodeId(), lifecycle::brokerEpoch));
  }

  /// Opens `__cluster_metadata-0` (with recovery: blocks for the disk) and builds everything;
  /// nothing runs before [#start].
  ///
  /// @param peers the ways to the other nodes
  /// @param previousBrokerEpoch from the clean-shutdown file, −1 without one
  /// @param onFault told, from any thread, of a fault that this node must stop for
  /// @throws IOException when the metadata log cannot be opened
  public static QuorumNode open(
      World world,
      QuorumSettings settings,
      NodeIdentity identity,
      QuorumEndpoints endpoints,
      ClusterPeers peers,
      long previousBrokerEpoch,
      BiConsumer<String, Throwable> onFault)
      throws IOException {
    return new QuorumNode(
        world, settings, identity, endpoints, peers, previousBrokerEpoch, onFault);
  }

  private static Uuid id(World world) {
    UUID random = world.entropy().uuid();
    return new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
  }

  private static List<Uuid> cordoned(AbstractConfig config, Map<Path, Uuid> logDirs) {
    List<String> names = config.getList(ServerLogConfigs.CORDONED_LOG_DIRS_CONFIG);
    boolean all = names.contains(ServerLogConfigs.CORDONED_LOG_DIRS_ALL);
    List<Uuid> ids = new ArrayList<>();
    logDirs.forEach((path, id) -> {
      if (all || names.contains(path.toString())) {
        ids.add(id);
      }
    });
    return ids;
  }

  /// The loop that images are published on.
  public EventLoop metadataLoop() {
    return metadataLoop;
  }

  public String clusterId() {
    return clusterId;
  }

  /// Adds a listener; only before [#start].
  public void addListener(ImageListener listener) {
    images.add(listener);
  }

  /// Adds a listener that is told of no image older than the registration of this process; only on
  /// a broker and before [#start].
  public void addListenerSinceRegistration(ImageListener listener) {
    images.add(new SinceRegistration(listener, lifecycle()::isRegisteredIn, images::wholeImage));
  }

  /// Writes the image as snapshots.
  public ImageListener snapshots() {
    return snapshots;
  }

  /// What a controller does about changes in the cluster: keeps itself registered, has dead nodes
  /// replaced. Empty on a node that is only a broker.
  public List<ImageListener> controllerDuties() {
    return controller == null ? List.of() : controller.duties();
  }

  /// Starts raft, controller, image and lifecycle. Returns at once. The assembly has added all
  /// listeners, this node's own among them.
  ///
  /// @param onInitialized runs on the raft loop; whoever asks the controller or raft waits for it
  public void start(Runnable onInitialized) {
    raft.start(onInitialized);
    if (broker != null) {
      broker.lifecycle().start();
    } else {
      markers.start();
    }
  }

  /// Begins the [RestoreCheck] of a broker, before its logs are loaded.
  ///
  /// @param onResult receives, on the loop `metadata`, whether the metadata was restored
  public void detectRestore(MetadataImage image, Consumer<Boolean> onResult) {
    raft.commits()
        .checkForLostCommits(
            lost -> metadataLoop.execute(() -> onResult.accept(restoreCheck.detect(image, lost))));
  }

  /// Completes the [RestoreCheck]. On the loop `metadata`, before the logs are used.
  ///
  /// @param onDone runs on that loop once the broker may be unfenced
  /// @return whether the metadata was restored
  public boolean verifyLogs(MetadataImage image, List<HostedLog> logs, Runnable onDone) {
    boolean restored = restoreCheck.inspect(image, logs);
    restoreCheck.complete(() -> {
      markers.start();
      onDone.run();
    });
    return restored;
  }

  private ControllerRole controllerRole() {
    if (controller == null) {
      throw new IllegalStateException("this node is not a controller");
    }
    return controller;
  }

  private BrokerRole brokerRole() {
    if (broker == null) {
      throw new IllegalStateException("this node is not a broker");
    }
    return broker;
  }

  /// The controller hosted here; it answers NOT_CONTROLLER while it is not the active one. Only on
  /// a controller.
  public Controller controller() {
    return controllerRole().host().controller();
  }

  /// The host of [#controller], for registrations, metrics and delegation tokens. Only on a
  /// controller.
  public ControllerHost controllerHost() {
    return controllerRole().host();
  }

  /// Takes in the quorum's requests that arrive at a controller listener.
  public RaftHost raft() {
    return raft;
  }

  /// The way to the active controller for this node's own requests.
  public ControllerChannel controllerChannel() {
    return channel;
  }

  public MetadataBypass bypass() {
    return bypass;
  }

  /// Where the controllers of the quorum are.
  public ControllerLocator controllers() {
    return locator;
  }

  /// The latest published image; empty before the first.
  public MetadataImage image() {
    return images.image();
  }

  /// An error message unless all brokers and voters have the capability.
  public Optional<String> refusal(Capability capability) {
    return capability.refusal(image(), locator::mayBeVoter);
  }

  /// The latest published image behind Kafka's query interface.
  public KRaftMetadataCache cache() {
    return images.cache();
  }

  /// Only on a broker.
  public BrokerLifecycle lifecycle() {
    return brokerRole().lifecycle();
  }

  /// Renewed by heartbeats, and expires before the session can. Only on a broker.
  public Lease sessionLease() {
    return brokerRole().session();
  }

  /// [BrokerLifecycle#retractCleanStop]. Only on a broker.
  public void retractCleanStop() {
    lifecycle().retractCleanStop(id(world));
  }

  /// Only on a broker.
  public ProducerIds producerIds() {
    return brokerRole().producerIds();
  }

  /// The epoch of this broker's registration; −1 before there is one, and on a node that is only a
  /// controller.
  public long brokerEpoch() {
    return broker == null ? -1 : broker.lifecycle().brokerEpoch();
  }

  private boolean mayHaveSuccessor() {
    return !ClusterStop.hasReachedTheOthers(image().cluster(), nodeId);
  }

  /// Stops the lifecycle, the image, its snapshots, raft and the controller, in this order, and
  /// closes the log. A controlled shutdown comes before, if there is to be one.
  ///
  /// @param onStopped runs once everything has ended, on a loop of this node
  public void stop(Runnable onStopped) {
    if (broker != null) {
      broker.lifecycle().close();
    }
    if (controller != null) {
      controller.stop();
    }
    bypass.setEnabled(false);
    channel.close();
    images.stop(() ->
        snapshots.stop(() ->
            raft.stop(
                mayHaveSuccessor(),
                () -> {
                  if (controller != null) {
                    controller.host().close();
                  }
                  markers.close();
                  onStopped.run();
                })));
  }
}
