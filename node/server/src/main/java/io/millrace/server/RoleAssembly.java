package io.millrace.server;

import io.millrace.config.NodeConfig;
import io.millrace.directories.LogDirectories;
import io.millrace.management.metrics.BorrowedMetrics;
import io.millrace.management.metrics.source.ClusterFigures;
import io.millrace.management.metrics.source.ControllerFigures;
import io.millrace.management.metrics.source.DiskFigures;
import io.millrace.management.metrics.source.QuotaFigures;
import io.millrace.management.metrics.source.RaftFigures;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.quota.PluggedQuotas;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.peer.ClusterPeers;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.balancer.Balancers;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.changes.ChangeLines;
import io.millrace.server.changes.Lags;
import io.millrace.server.clock.ClockCheck;
import io.millrace.server.clock.VerifiedWorld;
import io.millrace.spi.FeatureInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.config.QuotaConfig;
import org.jspecify.annotations.Nullable;

/// What a node serves as a controller and as a broker: the API table of each role, the management
/// API around them, and their metrics. [NodeAssembly] opens what they need.
final class RoleAssembly {

  /// What the node has opened before its roles are assembled.
  record Opened(
      NodeIdentity identity,
      LogDirectories logs,
      DiskMonitor metadataDisk,
      QuorumNode quorum,
      ClusterPeers peers,
      NodeSecurity security,
      NodeAuthorizer rights) {}

  private final NodeFoundation node;
  private final VerifiedWorld world;
  private final NodeConfig config;
  private final RequestPath path;
  private final Supplier<MetadataImage> image;
  private final UserRequests userRequests;
  private final List<MetricSource> metrics = new ArrayList<>();
  private final List<FeatureInstance> extensions = new ArrayList<>();

  private @Nullable BrokerAssembly broker;
  private @Nullable Balancers balancers;
  private @Nullable NodeApis apis;
  private @Nullable ClockCheck clockCheck;
  private @Nullable ManagementAssembly management;
  private volatile boolean raftInitialized;
  private volatile @Nullable ApiTable brokerApis;
  private volatile @Nullable ApiTable controllerApis;

  RoleAssembly(NodeFoundation node, Supplier<MetadataImage> image) {
    this.node = node;
    this.world = node.world();
    this.config = node.config();
    this.path = node.path();
    this.image = image;
    this.userRequests = new UserRequests(world, () -> brokerApis);
  }

  /// Before [#assemble].
  void add(FeatureInstance extension) {
    extensions.add(extension);
  }

  /// @param openToClients opens the brokers' listeners, and returns whether it could
  /// @param onReady runs once the node serves clients
  void assemble(Opened opened, BooleanSupplier openToClients, Runnable onReady) {
    NodeIdentity identity = opened.identity();
    QuorumNode quorum = opened.quorum();
    ClusterPeers peers = opened.peers();
    NodeAuthorizer rights = opened.rights();
    ImageListener users = opened.security().userFollower(quorum);
    ImageListener removals =
        (delta, next, manifest) -> management().removals().onImage(delta, next, manifest);
    ClientClusterView clients =
        new ClientClusterView(
            identity.clusterId(), identity.nodeId(), () -> quorum.raft().client().kraftVersion());
    clients.onTopicChange(path::onMetadata);
    NodeApis nodeApis =
        new NodeApis(
            world,
            config,
            node.configs(),
            clients,
            this::hosted,
            quorum,
            rights.authorization(),
            node.quotas(),
            peers.controllers());
    apis = nodeApis;
    var clocks = new ClockCheck(world, config.nodeId(), config.roles().broker(), quorum, peers);
    clockCheck = clocks;
    Class<?> deciding = config.values().getClass(QuotaConfig.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG);
    if (deciding != null) {
      node.quotas()
          .plug(PluggedQuotas.of(deciding, config.values().originals(), identity.clusterId()));
    }
    addNodeMetrics(opened, clients);
    ControllerFigures figures =
        config.roles().controller() ? assembleController(opened, clocks) : null;
    if (config.roles().broker()) {
      assembleBroker(opened, clients, clocks, openToClients, onReady);
    }
    (broker == null ? extensions : broker.features())
        .forEach(feature -> metrics.addAll(feature.metrics()));
    ImageRoute.lay(
        quorum,
        figures,
        clocks,
        node.configs(),
        node.limits(),
        node.quotas(),
        List.of(opened.security().revocations(), users, removals),
        rights.follower(),
        nodeApis.envelopes(),
        new ChangeLines(config.nodeId(), broker == null ? Lags.NONE : Lags.of(broker.partitions())),
        balancers == null ? List.of() : balancers.listeners(),
        broker,
        clients,
        onReady);
  }

  private void addNodeMetrics(Opened opened, ClientClusterView clients) {
    var raft = opened.quorum().raft();
    metrics.add(new ClusterFigures(clients::image, clients::quorumLeader));
    metrics.add(new QuotaFigures(node.quotas()));
    addRaftMetrics(BorrowedMetrics.of(raft.metrics(), "kafka_server"));
    addRaftMetrics(new RaftFigures(raft.metrics(), opened.peers().controllers().traffic()));
    metrics.add(new DiskFigures(opened.logs()));
  }

  /// Kafka registers its Raft gauges before the state that they read exists.
  private void addRaftMetrics(MetricSource source) {
    metrics.add(out -> {
      if (raftInitialized) {
        source.write(out);
      }
    });
  }

  private ControllerFigures assembleController(Opened opened, ClockCheck clocks) {
    QuorumNode quorum = opened.quorum();
    controllerApis = clocks.serve(apis().controller());
    metrics.add(BorrowedMetrics.of(quorum.controllerHost().metrics()));
    var figures = new ControllerFigures();
    metrics.add(figures);
    balancers =
        Balancers.of(world, quorum, config.nodeId(), config.values(), opened.peers().brokers());
    return figures;
  }

  private void assembleBroker(
      Opened opened,
      ClientClusterView clients,
      ClockCheck clocks,
      BooleanSupplier openToClients,
      Runnable onReady) {
    BrokerAssembly assembled =
        new BrokerAssembly(
            world,
            node.configs(),
            opened.logs(),
            opened.metadataDisk(),
            opened.quorum(),
            opened.peers(),
            clients,
            opened.rights().authorization(),
            opened.security().listeners().clientListeners(),
            extensions,
            userRequests,
            clocks,
            node.dutyLoop(),
            node.onFault(),
            openToClients,
            () -> serveClients(opened.rights(), onReady));
    broker = assembled;
    assembled.partitions().lease().disconnectClientsWith(path::disconnectClients);
    brokerApis = clocks.serve(assembled.apis(apis()));
    metrics.addAll(
        BrokerMetrics.of(
            world,
            config.nodeId(),
            clients,
            opened.quorum(),
            apis().fetchSessions(),
            opened.logs(),
            assembled));
  }

  private void serveClients(NodeAuthorizer rights, Runnable onReady) {
    rights
        .ready()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            node.onFault().accept("The authorizer did not start", failure);
          } else {
            path.setAuthorization(rights.authorization());
            path.serve(ListenerRole.BROKER);
            onReady.run();
          }
        });
  }

  /// After [#assemble], and before the first request comes.
  void serveManagement(
      Opened opened, NodeAudit audit, CertificateWatch certificates, FormatOptions format) {
    BrokerAssembly brokerSide = broker;
    var assembled =
        new ManagementAssembly(
            world,
            node.configs(),
            opened.quorum(),
            opened.peers(),
            image,
            opened.rights().authorization(),
            audit::changed,
            this::hosted,
            userRequests::ask);
    management = assembled;
    brokerApis = brokerApis == null ? null : assembled.interceptChanges(brokerApis, audit);
    controllerApis =
        controllerApis == null ? null : assembled.interceptChanges(controllerApis, audit);
    metrics.add(audit.figures());
    assembled.registerCredentials(
        opened.quorum(),
        opened.peers().controllers(),
        path,
        certificates,
        opened.security().revocations());
    if (brokerSide == null) {
      assembled.registerForConsole();
      controllerApis = assembled.aroundController(table(ListenerRole.CONTROLLER));
    } else {
      assembled.registerBuiltIn(
          brokerSide, path, apis().fetchSessions(), audit, format, metrics::add);
      brokerApis = apis().offloaded(assembled.around(table(ListenerRole.BROKER)));
    }
    controllerApis = controllerApis == null ? null : apis().offloaded(controllerApis);
  }

  /// Joins the cluster.
  void begin(QuorumNode quorum) {
    if (broker != null) {
      broker.begin();
    }
    quorum.start(() -> {
      raftInitialized = true;
      path.serve(ListenerRole.CONTROLLER);
    });
  }

  /// In the order in which they close.
  List<Runnable> services(NodeAuthorizer rights, NodeAudit audit) {
    List<Runnable> services = new ArrayList<>();
    services.add(management()::close);
    services.add(Invariant.present(clockCheck, "clock check")::close);
    if (broker != null) {
      services.add(broker::close);
    }
    services.add(rights::close);
    services.add(audit::close);
    services.add(apis()::close);
    if (balancers != null) {
      services.add(balancers::stop);
    }
    return services;
  }

  ApiTable table(ListenerRole role) {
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

  /// Null on a dedicated controller, and before [#assemble].
  @Nullable BrokerAssembly broker() {
    return broker;
  }

  TopicTable hosted() {
    BrokerAssembly brokerSide = broker;
    return brokerSide == null ? TopicTable.EMPTY : brokerSide.hosted();
  }

  NodeApis apis() {
    return Invariant.present(apis, "APIs");
  }

  ManagementAssembly management() {
    return Invariant.present(management, "management API");
  }

  UserRequests userRequests() {
    return userRequests;
  }

  List<MetricSource> metrics() {
    return metrics;
  }
}
