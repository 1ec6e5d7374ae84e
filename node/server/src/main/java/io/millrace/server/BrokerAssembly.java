package io.millrace.server;

import io.millrace.admin.change.Usage;
import io.millrace.config.ConfigView;
import io.millrace.config.EffectiveConfig;
import io.millrace.config.ModuleKeys;
import io.millrace.config.ModuleSettings;
import io.millrace.config.builtin.Features;
import io.millrace.directories.LogDirectories;
import io.millrace.log.LogEnvironment;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.shutdown.Integrity;
import io.millrace.management.hot.HotPartitions;
import io.millrace.management.review.MetadataFacts;
import io.millrace.management.review.Reviewer;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.peer.ClusterPeers;
import io.millrace.replication.LoadListener;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.report.ControllerReports;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.ClientListener;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.api.data.DescribeLogDirsHandler;
import io.millrace.server.balancer.DiskReporter;
import io.millrace.server.balancer.InternalTopicReplicas;
import io.millrace.server.clock.ClockCheck;
import io.millrace.server.disk.DiskSupervisor;
import io.millrace.server.rejoin.Rejoin;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.TopicGrowth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// The broker in a node: its partitions, its share of the coordinators, and when it may be seen by
/// clients.
///
/// ```
///  the image has its registration ─┬→ loads partitions ────────┐
///                                  └→ the controller knows it ─┴→ asks to be unfenced
///  the image shows it unfenced → serving
/// ```
///
/// What is remembered for that belongs to the duty loop; the gate to the `metadata` loop.
final class BrokerAssembly {

  private static final int RECOVERY_BUFFER_BYTES = 1 << 20;

  private final LogDirectories directories;
  private final QuorumNode quorum;
  private final EventLoop dutyLoop;
  private final World world;
  private final ClockCheck clocks;
  private final BiConsumer<String, Throwable> onFault;
  private final BooleanSupplier openListeners;
  private final Partitions partitions;
  private final Coordinators coordinators;
  private final CoordinatorFollower coordinatorImages = new CoordinatorFollower();
  private final TopicGrowth growth;
  private final HotPartitions hot;
  private final List<FeatureInstance> features = new ArrayList<>();

  // On the duty loop.
  private boolean loaded;
  private boolean verified;

  /// After a restore, retention starts only with the image that unfences this broker. Earlier
  /// images may lack the pause ([io.millrace.metadata.identity.MetadataRestores]).
  private volatile boolean restored;

  private boolean caughtUp;
  private boolean stopping;

  /// All logs are open, and the broker asks to be unfenced.
  private volatile boolean opened;

  /// @param extensions run after the built-in features
  /// @param openListeners runs on the duty loop before the broker asks to be unfenced; returns
  ///   whether it succeeded
  /// @param onServing runs on the `metadata` loop with the image that shows this broker unfenced
  BrokerAssembly(
      World world,
      ConfigView configs,
      LogDirectories directories,
      DiskMonitor metadataDisk,
      QuorumNode quorum,
      ClusterPeers peers,
      ClientClusterView clients,
      Authorization authorization,
      List<ClientListener> listeners,
      List<FeatureInstance> extensions,
      UserRequests local,
      ClockCheck clocks,
      EventLoop dutyLoop,
      BiConsumer<String, Throwable> onFault,
      BooleanSupplier openListeners,
      Runnable onServing) {
    this.directories = directories;
    this.quorum = quorum;
    this.dutyLoop = dutyLoop;
    this.world = world;
    this.clocks = clocks;
    this.onFault = onFault;
    this.openListeners = openListeners;
    int nodeId = configs.node().nodeId();
    ControllerReports reports =
        new ControllerReports(
            nodeId, quorum.lifecycle()::brokerEpoch, quorum.controllerChannel(), dutyLoop);
    hot =
        new HotPartitions(
            world,
            nodeId,
            peers.brokers(),
            this::hosted,
            clients::image,
            WorkerShare.forClients(world.workers()));
    partitions =
        new Partitions(
            nodeId,
            directories,
            new LogEnvironment(
                world,
                new LoggedReports(directories),
                () -> configs.current().producerIdExpirationMs(),
                RECOVERY_BUFFER_BYTES),
            (image, topic) ->
                ModuleSettings.topic(
                    configs.current(),
                    topic,
                    image
                        .configs()
                        .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, topic))),
            ModuleSettings.replication(configs.node().values(), world.loops().size()),
            peers.brokers(),
            quorum.lifecycle()::brokerEpoch,
            quorum.sessionLease(),
            reports,
            quorum.metadataLoop(),
            dutyLoop,
            new LogLoad(),
            ImageRoute.behindPartitions(
                coordinatorImages,
                this::publishToFeatures,
                clients,
                new ServingGate(nodeId, onServing),
                hot));
    partitions.addPolicySource(new RestorePolicy());
    coordinators =
        Coordinators.of(
            world,
            configs,
            peers.brokers(),
            partitions,
            clients::image,
            quorum.producerIds()::next,
            authorization);
    coordinatorImages.follow(coordinators);
    growth =
        new TopicGrowth(
            ModuleKeys.initializesAddedPartitions(configs.node().properties()),
            nodeId,
            quorum,
            peers.brokers(),
            coordinators.groups(),
            dutyLoop);
    BrokerContext context =
        new BrokerContext(
            world,
            nodeId,
            configs.node().properties(),
            () -> featureSettings(configs.current()),
            listener -> configs.addListener((_, now) -> listener.accept(featureSettings(now))),
            quorum,
            peers.brokers(),
            partitions,
            coordinators.groups(),
            growth,
            coordinators.transactions(),
            coordinators.shares(),
            clients::image,
            clients::addCommitFence,
            authorization,
            listeners,
            request -> local.askAsNode(configs.node().listeners().interBroker(), request),
            change ->
                Reviewer.review(
                    change, new MetadataFacts(quorum.image(), configs.node()), Usage.UNKNOWN),
            dutyLoop);
    Features.ALL.forEach(feature -> features.add(feature.create(context)));
    features.add(new DiskSupervisor(context, configs.node().metadataLogDir(), metadataDisk));
    features.add(new Rejoin(context));
    var logDirs =
        new DescribeLogDirsHandler(
            partitions, authorization, () -> configs.current().cordonedLogDirs(), world.disk());
    features.add(new DiskReporter(context, logDirs::describeAll));
    features.add(new InternalTopicReplicas(context, configs));
    features.addAll(extensions);
    directories.table().cordon(cordoned(configs.current()));
    configs.addListener((_, now) -> {
      List<LogDirectory> cordoned = cordoned(now);
      directories.table().cordon(cordoned);
      quorum.lifecycle().cordon(cordoned.stream().map(LogDirectory::id).toList());
    });
  }

  private static BrokerContext.Settings featureSettings(EffectiveConfig config) {
    return new BrokerContext.Settings(config.values(), config.topicDefaults(), config.compactor());
  }

  /// The directories that `cordoned.log.dirs` names.
  private List<LogDirectory> cordoned(EffectiveConfig config) {
    List<String> names = config.cordonedLogDirs();
    boolean all = names.contains(ServerLogConfigs.CORDONED_LOG_DIRS_ALL);
    return directories.directories().stream()
        .filter(directory -> all || names.contains(directory.path().toString()))
        .toList();
  }

  /// The APIs that clients may ask this broker for.
  ApiTable apis(NodeApis apis) {
    return apis.broker(partitions, coordinators, growth, features);
  }

  /// What this broker hosts. Any thread.
  TopicTable hosted() {
    return partitions.table();
  }

  Partitions partitions() {
    return partitions;
  }

  /// Which of its partitions get more than their share.
  HotPartitions hotPartitions() {
    return hot;
  }

  List<FeatureInstance> features() {
    return features;
  }

  TopicGrowth growth() {
    return growth;
  }

  ClockCheck clocks() {
    return clocks;
  }

  Coordinators coordinators() {
    return coordinators;
  }

  /// Before the quorum is started.
  void begin() {
    quorum
        .lifecycle()
        .whenCaughtUp(() -> clocks.afterFirstRound(() -> dutyLoop.execute(this::onCaughtUp)));
    hot.start();
    features.forEach(FeatureInstance::start);
    quorum.lifecycle().onRegistration(() -> world.workers().execute(this::noteRegistration));
  }

  /// Starts the coordinators with the first image, and tells them of all. The lock orders images
  /// against [#close], on another loop: an image would fail in a coordinator that is closing.
  private static final class CoordinatorFollower implements ImageListener {

    private @Nullable Coordinators coordinators;
    private boolean started;
    private boolean closed;

    void follow(Coordinators followers) {
      coordinators = followers;
    }

    @Override
    public synchronized void onImage(
        MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      Coordinators followers = coordinators;
      if (followers == null || closed) {
        return;
      }
      if (!started) {
        started = true;
        followers.start(image);
      }
      followers.onImage(delta, image);
    }

    synchronized void close() {
      closed = true;
    }
  }

  private void publishToFeatures(
      MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    features.forEach(feature -> feature.onImage(delta, image, manifest));
  }

  /// Opens the broker's listeners with the first image that shows this incarnation unfenced:
  /// clients that come now are told of a broker that serves.
  private final class ServingGate implements ImageListener {

    private final int nodeId;
    private final Runnable onServing;
    private boolean open;

    ServingGate(int nodeId, Runnable onServing) {
      this.nodeId = nodeId;
      this.onServing = onServing;
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      if (!open && partitions.isRegistered() && !image.cluster().broker(nodeId).fenced()) {
        open = true;
        if (restored) {
          dutyLoop.execute(() -> directories.start(dutyLoop));
        }
        onServing.run();
      }
    }
  }

  private final class LogLoad implements LoadListener {
    @Override
    public void beforeLoad(MetadataImage image, Consumer<Boolean> load) {
      quorum.detectRestore(image, load);
    }

    @Override
    public void onOpened(MetadataImage image, List<HostedLog> logs) {
      restored =
          quorum.verifyLogs(image, logs, () -> dutyLoop.execute(BrokerAssembly.this::onVerified));
    }

    @Override
    public void onLoaded(@Nullable IOException failure) {
      dutyLoop.execute(() -> BrokerAssembly.this.onLoaded(failure));
    }
  }

  private void onVerified() {
    verified = true;
    maybeReady();
  }

  private void onLoaded(@Nullable IOException failure) {
    if (failure != null) {
      onFault.accept("The logs cannot be loaded", failure);
      return;
    }
    loaded = true;
    if (partitions.missing().lostReplicatedLog()
        || directories.logs().stream()
            .anyMatch(hosted -> hosted.log().integrity() != Integrity.WHOLE)) {
      quorum.retractCleanStop();
    }
    if (!restored) {
      directories.start(dutyLoop);
    }
    maybeReady();
  }

  private void onCaughtUp() {
    caughtUp = true;
    maybeReady();
  }

  private void maybeReady() {
    if (loaded && verified && caughtUp && !stopping && openListeners.getAsBoolean()) {
      world.workers().execute(this::getReady);
    }
  }

  /// On a worker.
  private void getReady() {
    // Written down before there is anything to acknowledge.
    opened = true;
    noteRegistration();
    // Once it is unfenced and in sync, the others' clients wait for it. A broker alone has nobody
    // to spare, only a start to prolong.
    if (quorum.image().cluster().brokers().size() > 1) {
      world.tidyUp();
    }
    partitions.missing().whenReported(quorum.lifecycle()::readyToUnfence);
  }

  /// On a worker. That it has registered again is no news to logs that are not open yet.
  private void noteRegistration() {
    if (opened) {
      directories.notes().onRegistered(quorum.lifecycle().brokerEpoch());
    }
  }

  /// The partitions of a log directory that failed go offline. Any thread.
  void onOffline(LogDirectory directory) {
    partitions.onOffline(directory);
  }

  /// Tells the controller of it. Any thread.
  void directoryFailed(LogDirectory directory) {
    quorum.lifecycle().directoryFailed(directory.id());
  }

  /// It does not ask to be unfenced any more, and prepares to leave. On the duty loop.
  void beginStop() {
    stopping = true;
    partitions.depart();
  }

  /// Serves nothing any more. On the duty loop.
  void close() {
    hot.close();
    growth.close();
    features.reversed().forEach(FeatureInstance::stop);
    coordinatorImages.close();
    coordinators.close();
    partitions.stopServing();
  }
}
