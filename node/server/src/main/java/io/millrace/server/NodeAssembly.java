package io.millrace.server;

import io.millrace.config.EffectiveConfig;
import io.millrace.config.ModuleSettings;
import io.millrace.config.NodeConfig;
import io.millrace.directories.LogDirectories;
import io.millrace.management.audit.AuditLog;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.format.ClusterFormatter;
import io.millrace.metadata.format.FormatOutcome;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.peer.ClusterPeers;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.clock.RecentJump;
import io.millrace.server.clock.VerifiedWorld;
import io.millrace.server.disk.DiskSupervisor;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.management.OperationDispatcher;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node, opened in this order:
///
/// ```
///  bind listeners → check or format directories → open the quorum
///     → its roles: RoleAssembly → brokers' listeners open → serving
/// ```
///
/// A node is a broker, a controller, or both (`process.roles`). [NodeShutdown] stops it.
///
/// Nothing here waits for a loop or a timer; [#open] blocks only for the disk. Callbacks may come
/// on any loop of the node.
public final class NodeAssembly {

  private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

  private final NodeConfig config;
  private final FormatOptions format;
  private final String hostName;
  private final BiConsumer<String, Throwable> onFault;
  private final NodeFoundation node;
  private final RoleAssembly roles;

  private @Nullable NodeSecurity security;
  private @Nullable BoundListeners listeners;
  private @Nullable LogDirectories directories;
  private @Nullable QuorumNode quorum;
  private @Nullable NodeAuthorizer authorizer;
  private @Nullable NodeAudit audit;
  private @Nullable NodeShutdown shutdown;
  private String clusterId = "";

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
    this.config = config;
    this.format = format;
    this.hostName = hostName;
    this.onFault = onFault;
    this.node = NodeFoundation.of(machine, config, onFault);
    this.roles = new RoleAssembly(node, this::seen);
  }

  /// Adds a feature that only a real process runs, such as the exporters. Before [#open].
  public void add(FeatureInstance extension) {
    roles.add(extension);
  }

  /// Opens everything. Blocks for the disk. The node takes part in nothing before [#begin].
  ///
  /// @param onReady runs once the node serves clients
  /// @throws NodeStartException when it cannot start; nothing is left open then
  public void open(Runnable onReady) throws NodeStartException {
    VerifiedWorld world = node.world();
    try {
      var secured = new NodeSecurity(node);
      security = secured;
      ClusterPeers peers = secured.listeners().peers(world);
      NodeAudit observed = NodeAudit.of(world, config, peers.brokers(), this::seen);
      audit = observed;
      BoundListeners bound =
          BoundListeners.bind(
              world, config, secured.listeners(), observed.signIns(), node.path(), roles::table);
      listeners = bound;
      QuorumEndpoints endpoints =
          new QuorumEndpoints(
              config.listeners().advertisedController(bound.ports(), hostName),
              config.listeners().advertisedBroker(bound.ports(), hostName));
      NodeIdentity identity = prepareDirectories(endpoints);
      clusterId = identity.clusterId();
      LogDirectories logs = openDirectories();
      DiskMonitor metadataDisk = DiskSupervisor.monitorMetadata(world.disk(), config);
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
      CertificateWatch watch = secured.watchCertificates(hostName, quorumNode, this::seen);
      roles.metrics().add(watch);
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
      var opened =
          new RoleAssembly.Opened(identity, logs, metadataDisk, quorumNode, peers, secured, rights);
      roles.assemble(opened, this::openToClients, onReady);
      roles.serveManagement(opened, observed, watch, format);
      shutdown =
          new NodeShutdown(
              node.dutyLoop(),
              bound,
              node.path(),
              roles.apis(),
              roles.broker(),
              roles.services(rights, observed),
              quorumNode,
              node.quotas(),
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
    roles.begin(Invariant.present(quorum, "quorum"));
  }

  /// After [#open].
  ManagementAssembly management() {
    return roles.management();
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
    return switch (ClusterFormatter.prepare(node.world(), request)) {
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
    World world = node.world();
    DirectoryFailures failures =
        new DirectoryFailures(
            config.metadataLogDir(), node.dutyLoop(), () -> directories, roles::broker, onFault);
    LogDirectories opened =
        LogDirectories.open(
            world, ModuleSettings.logDirectories(config, world.loops().size()), failures);
    directories = opened;
    return opened;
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

  /// After [#open].
  NodeReadiness readiness() {
    return new NodeReadiness(config, Invariant.present(quorum, "quorum"), roles.broker());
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
    return node.configs().current();
  }

  /// Null before they were opened.
  public @Nullable LogDirectories directories() {
    return directories;
  }

  /// What this broker hosts; empty before it was opened. Any thread.
  public TopicTable hosted() {
    return roles.hosted();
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
    return listenerSecurity().ofClients();
  }

  Supplier<TlsSettings> certificates(ListenerName listener) throws NodeStartException {
    return Invariant.present(listenerSecurity().tls(listener), "TLS listener");
  }

  List<X509Certificate> interBrokerCertificates() {
    return listenerSecurity().interBrokerCertificates();
  }

  private ListenerSecurity listenerSecurity() {
    return Invariant.present(security, "security").listeners();
  }

  UserRequests userRequests() {
    return roles.userRequests();
  }

  /// What there is to tell a monitoring system; complete after [#open].
  public List<MetricSource> metrics() {
    return roles.metrics();
  }

  public RequestPath requestPath() {
    return node.path();
  }

  /// Hands leadership over, then closes everything so that the next start needs no recovery.
  ///
  /// @param onStopped gets what could not be closed cleanly, or null
  public void stop(Consumer<@Nullable IOException> onStopped) {
    node.dutyLoop()
        .execute(() -> {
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
