package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.EffectiveConfig;
import io.millrace.config.ModuleSettings;
import io.millrace.config.NodeConfig;
import io.millrace.config.RebootstrapSettings;
import io.millrace.directories.LogDirectories;
import io.millrace.management.audit.AuditLog;
import io.millrace.management.metrics.BorrowedMetrics;
import io.millrace.management.metrics.source.ClusterFigures;
import io.millrace.management.metrics.source.ControllerFigures;
import io.millrace.management.metrics.source.DiskFigures;
import io.millrace.management.metrics.source.QuotaFigures;
import io.millrace.management.metrics.source.RaftFigures;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.format.ClusterFormatter;
import io.millrace.metadata.format.FormatOutcome;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.PluggedQuotas;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.peer.ClusterPeers;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.balancer.Balancers;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.certificate.NodeRevocations;
import io.millrace.server.certificate.PeerTrial;
import io.millrace.server.changes.ChangeLines;
import io.millrace.server.changes.Lags;
import io.millrace.server.clock.ClockCheck;
import io.millrace.server.clock.RecentJump;
import io.millrace.server.clock.VerifiedClock;
import io.millrace.server.clock.VerifiedWorld;
import io.millrace.server.disk.DiskSupervisor;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.OperationDispatcher;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node, put together from its rooms:
///
/// ```
///  bind listeners → check or format directories → open the quorum
///     → what a broker does then: BrokerAssembly → brokers' listeners open → serving
/// ```
///
/// A node is a broker, a controller, or both (`process.roles`). [NodeShutdown] stops it.
///
/// Nothing here waits for a loop or a timer; [#start] blocks only for the disk. Callbacks may come
/// on any loop of the node.
public final class NodeAssembly {

  private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

  private final VerifiedWorld world;
  private final NodeConfig config;
  private final FormatOptions format;
  private final String hostName;
  private final BiConsumer<String, Throwable> onFault;
  private final ClientQuotas quotas;
  private final RequestPath path;
  private final ConfigView configs;
  private final ConnectionLimitsFollower limits;
  private final EventLoop dutyLoop;

  private final UserRequests userRequests;

  private @Nullable ListenerSecurity security;
  private @Nullable BoundListeners listeners;
  private @Nullable LogDirectories directories;
  private @Nullable QuorumNode quorum;
  private @Nullable BrokerAssembly broker;
  private @Nullable Balancers balancers;
  private @Nullable NodeApis apis;
  private @Nullable ClockCheck clockCheck;
  private @Nullable NodeAuthorizer authorizer;
  private @Nullable NodeAudit audit;
  private @Nullable ManagementAssembly management;
  private @Nullable NodeShutdown shutdown;
  private volatile boolean raftInitialized;
  private DiskMonitor metadataDisk = DiskMonitor.NONE;
  private String clusterId = "";
  private volatile @Nullable ApiTable brokerApis;
  private volatile @Nullable ApiTable controllerApis;

  private final List<MetricSource> metrics = new ArrayList<>();
  private final List<FeatureInstance> extensions = new ArrayList<>();

  // On the duty loop.
  private boolean stopping;

  /// @param hostName what stands for an empty host in `listeners` when it is advertised
  /// @param onFault told of what the node must stop for at once, without a clean close
  public NodeAssembly(
      World machine,
      NodeConfig config,
      FormatOptions format,
      String hostName,
      BiConsumer<String, Throwable> onFault) {
    long jumpWaitMs = config.values().getLong(ServerLogConfigs.LOG_CLEANUP_INTERVAL_MS_CONFIG);
    this.world = new VerifiedWorld(machine, new VerifiedClock(machine.clock(), jumpWaitMs));
    this.config = config;
    this.format = format;
    this.hostName = hostName;
    this.onFault = onFault;
    ModuleSettings.limitClientState(world.budgets(), config.values());
    this.quotas = ModuleSettings.clientQuotas(world, config.values());
    this.path = new RequestPath(world, gate(), gate(), quotas, config.sockets().queuedMaxBytes());
    this.configs = new ConfigView(config);
    this.dutyLoop = world.dedicatedLoop("duties");
    this.limits = new ConnectionLimitsFollower(world, config, path);
    configs.addListener(limits);
    RebootstrapSettings.follow(configs, path::setRebootstrapRule);
    this.userRequests = new UserRequests(world, () -> brokerApis);
  }

  private ConnectionGate gate() {
    return ModuleSettings.connectionGate(world.clock(), config.values());
  }

  /// Adds a feature that only a real process runs, such as the exporters. Before [#open].
  public void add(FeatureInstance extension) {
    extensions.add(extension);
  }

  /// Opens everything. Blocks for the disk. The node takes part in nothing before [#begin].
  ///
  /// @param onReady runs once the node serves clients
  /// @throws NodeStartException when it cannot start; nothing is left open then
  public void open(Runnable onReady) throws NodeStartException {
    try {
      var revocations = new NodeRevocations(world, config, path);
      ListenerSecurity security = new ListenerSecurity(config, revocations, revocations::ofClients);
      this.security = security;
      ClusterPeers peers = security.peers(world);
      NodeAudit observed = NodeAudit.of(world, config, peers.brokers(), this::seen);
      audit = observed;
      BoundListeners bound =
          BoundListeners.bind(world, config, security, observed.signIns(), path, this::table);
      listeners = bound;
      QuorumEndpoints endpoints =
          new QuorumEndpoints(
              config.listeners().advertisedController(bound.ports(), hostName),
              config.listeners().advertisedBroker(bound.ports(), hostName));
      NodeIdentity identity = prepareDirectories(endpoints);
      clusterId = identity.clusterId();
      LogDirectories logs = openDirectories();
      metadataDisk = DiskSupervisor.monitorMetadata(world.disk(), config);
      QuorumNode quorumNode =
          QuorumNode.open(
              world,
              new QuorumSettings(config.values()),
              identity,
              endpoints,
              peers,
              logs.notes().unbrokenBrokerEpoch(),
              onFault);
      quorum = quorumNode;
      var jumps = new RecentJump(world.disk(), world.workers(), identity.metadataDirectory());
      world.clock().recordJumps(jumps, quorumNode.raft().lastTimestamp());
      var watch =
          new CertificateWatch(
              security.checks(hostName, revocations.crl(), revocations::copied),
              path,
              world.clock());
      metrics.add(watch);
      if (security.hasTls()) {
        revocations.open(
            new MetadataRows(quorumNode.controllerChannel(), dutyLoop), security.listeners());
        var trial = new PeerTrial(world, config, this::seen, dutyLoop);
        new CertificateRenewal(world, configs, security, revocations, watch, trial).begin(dutyLoop);
      }
      NodeAuthorizer rights =
          NodeAuthorizer.of(
                  world,
                  config,
                  identity.clusterId(),
                  config.roles().broker() ? endpoints.broker() : endpoints.controller(),
                  quorumNode,
                  onFault)
              .with(observed);
      authorizer = rights;
      ImageListener users =
          security.userFollower(
              config.roles().controller() ? quorumNode.controllerHost().delegationTokens() : null,
              onFault);
      ImageListener removals =
          (delta, image, manifest) -> management().removals().onImage(delta, image, manifest);
      List<ImageListener> credentials = List.of(revocations, users, removals);
      assemble(identity, logs, quorumNode, peers, credentials, rights, onReady);
      serveManagement(quorumNode, peers, observed, watch, revocations);
      shutdown =
          new NodeShutdown(
              dutyLoop,
              bound,
              path,
              Invariant.present(apis, "APIs"),
              broker,
              services(rights, observed),
              quorumNode,
              quotas,
              logs);
    } catch (ConfigException e) {
      abandon();
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      abandon();
      throw new NodeStartException("The node cannot start: " + e.getMessage(), e);
    } catch (NodeStartException | RuntimeException e) {
      abandon();
      throw e;
    }
  }

  /// Joins the cluster, after [#open].
  public void begin() {
    if (broker != null) {
      broker.begin();
    }
    Invariant.present(quorum, "quorum")
        .start(() -> {
          raftInitialized = true;
          path.serve(ListenerRole.CONTROLLER);
        });
  }

  /// Before the first request comes.
  private void observe(NodeAudit observed) {
    brokerApis = brokerApis == null ? null : management().interceptChanges(brokerApis, observed);
    controllerApis =
        controllerApis == null ? null : management().interceptChanges(controllerApis, observed);
    metrics.add(observed.figures());
  }

  private void serveManagement(
      QuorumNode quorumNode,
      ClusterPeers peers,
      NodeAudit observed,
      CertificateWatch certificates,
      NodeRevocations revocations) {
    BrokerAssembly brokerSide = broker;
    var assembled =
        new ManagementAssembly(
            world,
            configs,
            quorumNode,
            peers,
            this::seen,
            rights(),
            observed::changed,
            this::hosted,
            userRequests::ask);
    management = assembled;
    NodeApis nodeApis = Invariant.present(apis, "APIs");
    observe(observed);
    assembled.registerCredentials(quorumNode, peers.controllers(), path, certificates, revocations);
    if (brokerSide == null) {
      assembled.registerForConsole();
      controllerApis = assembled.aroundController(table(ListenerRole.CONTROLLER));
    } else {
      assembled.registerBuiltIn(
          brokerSide, path, nodeApis.fetchSessions(), observed, format, metrics::add);
      brokerApis = nodeApis.offloaded(assembled.around(table(ListenerRole.BROKER)));
    }
    controllerApis = controllerApis == null ? null : nodeApis.offloaded(controllerApis);
  }

  /// After [#open].
  ManagementAssembly management() {
    return Invariant.present(management, "management API");
  }

  /// The management API. After [#open].
  public OperationDispatcher operations() {
    return management().dispatcher();
  }

  private MetadataImage seen() {
    MetadataImage now = image();
    return now == null ? MetadataImage.EMPTY : now;
  }

  private NodeIdentity prepareDirectories(QuorumEndpoints endpoints) throws NodeStartException {
    FormatRequest request = format.request(config, endpoints.controller());
    return switch (ClusterFormatter.prepare(world, request)) {
      case FormatOutcome.Ready ready -> {
        if (ready.formatted()) {
          LOG.info(
              "formatted {} for the new cluster {}",
              config.logDirs(),
              ready.identity().clusterId());
        }
        yield ready.identity();
      }
      case FormatOutcome.Refused refused -> throw new NodeStartException(refused.problems());
    };
  }

  private LogDirectories openDirectories() throws IOException {
    DirectoryFailures failures =
        new DirectoryFailures(
            config.metadataLogDir(), dutyLoop, () -> directories, () -> broker, onFault);
    LogDirectories opened =
        LogDirectories.open(
            world, ModuleSettings.logDirectories(config, world.loops().size()), failures);
    directories = opened;
    return opened;
  }

  private void assemble(
      NodeIdentity identity,
      LogDirectories logs,
      QuorumNode quorumNode,
      ClusterPeers peers,
      List<ImageListener> credentials,
      NodeAuthorizer rights,
      Runnable onReady) {
    ClientClusterView clients =
        new ClientClusterView(
            identity.clusterId(),
            identity.nodeId(),
            () -> quorumNode.raft().client().kraftVersion());
    clients.onTopicChange(path::onMetadata);
    NodeApis nodeApis =
        new NodeApis(
            world,
            config,
            configs,
            clients,
            this::hosted,
            quorumNode,
            rights.authorization(),
            quotas,
            peers.controllers());
    apis = nodeApis;
    var clocks = new ClockCheck(world, config.nodeId(), config.roles().broker(), quorumNode, peers);
    clockCheck = clocks;
    Class<?> deciding = config.values().getClass(QuotaConfig.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG);
    if (deciding != null) {
      quotas.plug(PluggedQuotas.of(deciding, config.values().originals(), identity.clusterId()));
    }
    metrics.add(new ClusterFigures(clients::image, clients::quorumLeader));
    metrics.add(new QuotaFigures(quotas));
    addRaftMetrics(BorrowedMetrics.of(quorumNode.raft().metrics(), "kafka_server"));
    addRaftMetrics(new RaftFigures(quorumNode.raft().metrics(), peers.controllers().traffic()));
    metrics.add(new DiskFigures(logs));
    ControllerFigures figures = null;
    if (config.roles().controller()) {
      controllerApis = clocks.serve(nodeApis.controller());
      metrics.add(BorrowedMetrics.of(quorumNode.controllerHost().metrics()));
      figures = new ControllerFigures();
      metrics.add(figures);
      balancers =
          Balancers.of(world, quorumNode, config.nodeId(), config.values(), peers.brokers());
    }
    if (config.roles().broker()) {
      BrokerAssembly assembled =
          new BrokerAssembly(
              world,
              configs,
              logs,
              metadataDisk,
              quorumNode,
              peers,
              clients,
              rights.authorization(),
              Invariant.present(security, "security").clientListeners(),
              extensions,
              userRequests,
              clocks,
              dutyLoop,
              onFault,
              this::openToClients,
              () -> serveClients(rights, onReady));
      broker = assembled;
      assembled.partitions().lease().disconnectClientsWith(path::disconnectClients);
      brokerApis = clocks.serve(assembled.apis(nodeApis));
      metrics.addAll(
          BrokerMetrics.of(
              world,
              config.nodeId(),
              clients,
              quorumNode,
              nodeApis.fetchSessions(),
              logs,
              assembled));
    }
    (broker == null ? extensions : broker.features())
        .forEach(feature -> metrics.addAll(feature.metrics()));
    ImageRoute.lay(
        quorumNode,
        figures,
        clocks,
        configs,
        limits,
        quotas,
        credentials,
        rights.follower(),
        nodeApis.envelopes(),
        new ChangeLines(config.nodeId(), broker == null ? Lags.NONE : Lags.of(broker.partitions())),
        balancers == null ? List.of() : balancers.listeners(),
        broker,
        clients,
        onReady);
  }

  /// Kafka registers its Raft gauges before the state that they read exists.
  private void addRaftMetrics(MetricSource source) {
    metrics.add(out -> {
      if (raftInitialized) {
        source.write(out);
      }
    });
  }

  private boolean openToClients() {
    try {
      Invariant.present(listeners, "listeners").openToClients();
      return true;
    } catch (NodeStartException e) {
      onFault.accept("A listener cannot be opened", e);
      return false;
    }
  }

  private void serveClients(NodeAuthorizer rights, Runnable onReady) {
    rights
        .ready()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            onFault.accept("The authorizer did not start", failure);
          } else {
            path.setAuthorization(rights.authorization());
            path.serve(ListenerRole.BROKER);
            onReady.run();
          }
        });
  }

  private ApiTable table(ListenerRole role) {
    ApiTable table =
        switch (role) {
          case BROKER -> brokerApis;
          case CONTROLLER -> controllerApis;
        };
    if (table == null) {
      throw new IllegalStateException("a request before the node was assembled");
    }
    return table;
  }

  /// After [#open].
  NodeReadiness readiness() {
    return new NodeReadiness(config, Invariant.present(quorum, "quorum"), broker);
  }

  /// The port of each listener.
  public Map<ListenerName, Integer> ports() {
    BoundListeners bound = listeners;
    return bound == null ? Map.of() : Map.copyOf(bound.ports());
  }

  /// The cluster as this node saw it last; null before it was opened. Immutable, any thread.
  public @Nullable MetadataImage image() {
    QuorumNode quorumNode = quorum;
    return quorumNode == null ? null : quorumNode.image();
  }

  /// Any thread.
  EffectiveConfig settings() {
    return configs.current();
  }

  /// What this broker hosts; empty before it was opened. Any thread.
  public TopicTable hosted() {
    BrokerAssembly brokerSide = broker;
    return brokerSide == null ? TopicTable.EMPTY : brokerSide.hosted();
  }

  String clusterId() {
    return clusterId;
  }

  Authorization rights() {
    return Invariant.present(authorizer, "authorizer").authorization();
  }

  Optional<AuditLog> audit() {
    NodeAudit observed = audit;
    return Optional.ofNullable(observed == null ? null : observed.log());
  }

  Optional<Supplier<TlsSettings>> certificates() {
    return Invariant.present(security, "security").ofClients();
  }

  Supplier<TlsSettings> certificates(ListenerName listener) throws NodeStartException {
    return Invariant.present(Invariant.present(security, "security").tls(listener), "TLS listener");
  }

  List<X509Certificate> interBrokerCertificates() {
    return Invariant.present(security, "security").interBrokerCertificates();
  }

  UserRequests userRequests() {
    return userRequests;
  }

  /// What there is to tell a monitoring system; complete after [#start].
  public List<MetricSource> metrics() {
    return metrics;
  }

  public RequestPath requestPath() {
    return path;
  }

  /// Hands leadership over, then closes everything so that the next start needs no recovery.
  ///
  /// @param onStopped gets what could not be closed cleanly, or null
  public void stop(Consumer<@Nullable IOException> onStopped) {
    dutyLoop.execute(() -> {
      if (stopping) {
        return;
      }
      stopping = true;
      if (shutdown == null) {
        onStopped.accept(null);
      } else {
        shutdown.begin(onStopped);
      }
    });
  }

  /// In the order in which they close.
  private List<Runnable> services(NodeAuthorizer rights, NodeAudit observed) {
    List<Runnable> services = new ArrayList<>();
    services.add(management()::close);
    services.add(Invariant.present(clockCheck, "clock check")::close);
    if (broker != null) {
      services.add(broker::close);
    }
    services.add(rights::close);
    services.add(observed::close);
    services.add(Invariant.present(apis, "APIs")::close);
    if (balancers != null) {
      services.add(balancers::stop);
    }
    return services;
  }

  /// After a start that failed, or when no thread runs any more: gives sockets and locks back.
  void abandon() {
    BoundListeners bound = listeners;
    if (bound != null) {
      bound.close();
    }
    LogDirectories opened = directories;
    if (opened != null) {
      opened.abandon();
    }
  }
}
