package io.millrace.server;

import io.millrace.admin.api.OpenApi;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.health.ApplicationWarning;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CapacityStatus;
import io.millrace.admin.report.ClientReport;
import io.millrace.admin.report.ClockStatus;
import io.millrace.admin.report.ConnectReport;
import io.millrace.admin.report.ImpairedDisk;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.admin.report.NodeVersion;
import io.millrace.admin.report.SettingWarning;
import io.millrace.admin.report.UnreadableShard;
import io.millrace.config.AuditSettings;
import io.millrace.config.ConfigView;
import io.millrace.config.builtin.Features;
import io.millrace.management.AccessCheck;
import io.millrace.management.AuditReports;
import io.millrace.management.CapacityReports;
import io.millrace.management.ConnectReports;
import io.millrace.management.DeadLetterSourceCheck;
import io.millrace.management.DirectoryProbe;
import io.millrace.management.HealthService;
import io.millrace.management.HotKeyOperations;
import io.millrace.management.LocalApis;
import io.millrace.management.ObserverProbe;
import io.millrace.management.OverriddenFormat;
import io.millrace.management.PartitionReports;
import io.millrace.management.QuorumProbe;
import io.millrace.management.ReplicationFactorChange;
import io.millrace.management.ScrubOperations;
import io.millrace.management.SettingReports;
import io.millrace.management.TrafficReports;
import io.millrace.management.UnsyncedReports;
import io.millrace.management.VoterRackProbe;
import io.millrace.management.clients.ApplicationChecks;
import io.millrace.management.clients.ClientReports;
import io.millrace.management.clients.TransactionHealth;
import io.millrace.management.credential.DerivedTokens;
import io.millrace.management.credential.DisconnectHandler;
import io.millrace.management.credential.LocalCredentials;
import io.millrace.management.credential.NodeFanOut;
import io.millrace.management.credential.RemovedCredentials;
import io.millrace.management.credential.RevokeHandler;
import io.millrace.management.hot.HotPartitions;
import io.millrace.management.hot.HotTopicsAlias;
import io.millrace.management.lag.GroupFigures;
import io.millrace.management.lag.GroupReports;
import io.millrace.management.lag.LagHandler;
import io.millrace.management.lag.LagLookups;
import io.millrace.management.lag.LagService;
import io.millrace.management.lag.NextRecords;
import io.millrace.management.lag.RecordTimes;
import io.millrace.management.review.ChangeInterceptor;
import io.millrace.management.review.ChangeOperation;
import io.millrace.management.review.ChangeSender;
import io.millrace.management.review.ConsentCheck;
import io.millrace.management.review.Reviewer;
import io.millrace.management.team.LimitHandler;
import io.millrace.management.team.OwnAccessHandler;
import io.millrace.metadata.QuorumNode;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.message.Interceptor;
import io.millrace.peer.ClusterPeers;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.security.SuperUsers;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.certificate.NodeRevocations;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.ChangeAdapter;
import io.millrace.spi.management.ChangeCoordinator;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.spi.management.ReadAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Assembles a broker's management API and registers the built-in operations.
final class ManagementAssembly {

  private static final int REPORT_TIMEOUT_MS = 3_000;

  /// A broker may itself wait five seconds for other leaders before it names its hot topics.
  private static final int HOT_TOPICS_TIMEOUT_MS = 6_000;

  private final World world;
  private final ConfigView configs;
  private final int nodeId;
  private final Peers peers;
  private final Supplier<MetadataImage> image;
  private final LocalApis apis;
  private final EventLoop loop;
  private final OperationDispatcher dispatcher;

  /// What a dedicated controller serves to brokers.
  private final OperationDispatcher internal;

  private final HealthService health;
  private final AccessCheck access;
  private final LagHandler lag;
  private final Reviewer reviewer;
  private final ChangeSender sender;
  private final List<Runnable> onClose = new ArrayList<>();
  private @Nullable RemovedCredentials removals;

  ManagementAssembly(
      World world,
      ConfigView configs,
      QuorumNode quorum,
      ClusterPeers peers,
      Supplier<MetadataImage> image,
      Authorization authorization,
      ChangeCoordinator.Audit audit,
      Supplier<TopicTable> hosted,
      LocalApis local) {
    this.world = world;
    this.configs = configs;
    this.nodeId = configs.node().nodeId();
    this.peers = peers.brokers();
    this.image = image;
    this.access =
        new AccessCheck(authorization, SuperUsers.in(configs.node().values().originals()));

    loop = world.backgroundLoop("management");
    this.apis = configs.node().roles().broker() ? local : throughBroker();
    var changes =
        new ChangeCoordinator(
            fanOut(OperationDispatcher.TIMEOUT_MS),
            configs.node().listeners().interBroker(),
            loop,
            audit);
    dispatcher =
        new OperationDispatcher(
            new OperationRegistry(fanOut(REPORT_TIMEOUT_MS)), authorization, loop, changes);
    internal =
        configs.node().roles().broker()
            ? dispatcher
            : new OperationDispatcher(
                new OperationRegistry(fanOut(REPORT_TIMEOUT_MS)), authorization, loop, changes);
    var lookups =
        new LagLookups(
            image,
            hosted,
            fanOut(LagLookups.TIMEOUT_MS).client(),
            fanOut(LagLookups.TIMEOUT_MS),
            fanOut(REPORT_TIMEOUT_MS).client());
    lag = new LagHandler(dispatcher, fanOut(REPORT_TIMEOUT_MS), lookups);
    lag.register(dispatcher.registry());
    // Its own connections: a review must not wait behind the lookups of a console.
    var usage = new LagHandler(dispatcher, fanOut(REPORT_TIMEOUT_MS), lookups);
    reviewer = new Reviewer(image, configs.node(), dispatcher, usage);
    sender = new ChangeSender(local::call, fanOut(OperationDispatcher.TIMEOUT_MS));
    dispatcher.registry().change(ChangePlan.OPERATION, changes());
    // Its own connections: a slow report must not make a broker appear unresponsive.
    var disks = new DirectoryProbe(apis, fanOut(DirectoryProbe.TIMEOUT_MS));
    var voters =
        new VoterRackProbe(peers.controllers(), quorum.controllers(), image, world.internalLoop());
    var observers =
        new ObserverProbe(
            image,
            configs.node().listeners().controllerNames().getFirst().value(),
            fanOut(DirectoryProbe.TIMEOUT_MS)::send);
    health =
        new HealthService(
            dispatcher,
            new QuorumProbe(
                apis,
                quorum.raft()::hasLostLeader,
                voters::racks,
                observers::controllers,
                world.clock(),
                loop),
            disks,
            configs,
            image);
  }

  private BrokerFanOut fanOut(int timeoutMs) {
    var brokers = new BrokerFanOut(nodeId, image, peers, loop, timeoutMs);
    onClose.add(brokers::close);
    return brokers;
  }

  private LocalApis throughBroker() {
    BrokerFanOut brokers = fanOut(DirectoryProbe.TIMEOUT_MS);
    return (_, request) -> brokers.send(brokers.firstBroker(), request);
  }

  void registerCredentials(
      QuorumNode quorum,
      Peers controllers,
      RequestPath path,
      CertificateWatch certificates,
      NodeRevocations revocations) {
    var local =
        new LocalCredentials(
            nodeId, () -> certificates.status(loop), revocations, image, peers, path, loop);
    var nodes =
        new NodeFanOut(
            fanOut(NodeFanOut.TIMEOUT_MS), controllers, quorum, world.loops().getFirst());
    var tokens = new DerivedTokens(configs.node(), apis, local, nodes);
    removals = new RemovedCredentials(local, tokens);
    var rows = new MetadataRows(quorum.controllerChannel(), loop);
    var revoke = new RevokeHandler(configs.node(), rows, local, nodes, tokens);
    OperationRegistry registry = dispatcher.registry();
    local.register(internal.registry());
    revoke.registerReports(registry);
    if (configs.node().roles().broker()) {
      new LimitHandler(quorum, rows, configs.node().properties()).register(registry);
      registry.change(CredentialOperations.REVOKE, revoke);
      registry.change(CredentialOperations.DISCONNECT, new DisconnectHandler(local, nodes, tokens));
    }
  }

  /// After [#registerCredentials].
  RemovedCredentials removals() {
    return Invariant.present(removals, "credential operations");
  }

  ApiTable aroundController(ApiTable table) {
    return table.intercept(
        Interceptor.MANAGEMENT_READ, regular -> new ReadAdapter(regular, internal, Map.of()));
  }

  /// A dedicated controller serves no operation to clients, but its console reads the reports.
  void registerForConsole() {
    OperationRegistry registry = dispatcher.registry();
    registry.remote(BrokerReports.TRAFFIC);
    registry.remote(BrokerReports.PARTITIONS);
    registry.remote(BrokerReports.FETCH_POSITIONS);
    registry.remote(SettingWarning.OPERATION);
    registry.remote(ClockStatus.OPERATION);
    registry.remote(ClientReport.OPERATION);
    registry.remote(ApplicationWarning.OPERATION);
    registry.remote(ImpairedDisk.OPERATION);
    registry.remote(UnreadableShard.OPERATION);
    new UnsyncedReports(configs, image).register(registry);
    Features.ALL.forEach(feature -> feature.registerRemoteOperations(registry));
    registry.remote(BrokerReports.CORRUPT);
    registry.remote(BrokerReports.MISSING_LOGS);
    registry.remote(CapacityStatus.OPERATION);
    registry.remote(BrokerReports.CONFLICTS);
    registry.remote(MetadataStatus.OPERATION);
    registry.remote(ConnectReport.OPERATION);
    registry.remote(BrokerReports.AUDIT_CHANGES);
    var hot = new HotPartitions(world, nodeId, peers, () -> TopicTable.EMPTY, image, loop);
    new HotKeyOperations(hot, fanOut(HOT_TOPICS_TIMEOUT_MS), image).register(registry);
  }

  void registerBuiltIn(
      BrokerAssembly broker,
      RequestPath path,
      FetchSessions sessions,
      NodeAudit audit,
      FormatOptions format,
      Consumer<MetricSource> metrics) {
    OperationRegistry registry = dispatcher.registry();
    Partitions partitions = broker.partitions();
    var traffic = new TrafficReports(partitions, path, world.clock(), loop);
    onClose.add(traffic::close);
    traffic.register(registry);
    new ClientReports(path, world.budgets(), loop).register(registry);
    new CapacityReports(partitions, world.budgets(), world.workers()).register(registry);
    new ScrubOperations(partitions.directories(), fanOut(REPORT_TIMEOUT_MS), image)
        .register(registry);
    var declared = new OverriddenFormat(format.users(), format.features(), format.releaseVersion());
    var warnings = broker.features().stream().flatMap(it -> it.settingWarnings().stream()).toList();
    new SettingReports(configs, declared, image, world.memory(), audit::lostEvents, warnings)
        .register(registry);
    new UnsyncedReports(configs, image).register(registry);
    health.register(registry);
    broker.growth().register(registry);
    access.register(registry);
    new OwnAccessHandler(image).register(registry);
    new PartitionReports(partitions, sessions, image, world.clock(), configs.node().properties())
        .register(registry);
    var groups = new GroupReports(nodeId, image, broker.coordinators().groups(), loop);
    groups.register(registry);
    var nextRecords =
        new NextRecords(
            image, partitions::table, fanOut(LagLookups.TIMEOUT_MS), world.workers(), loop);
    var lagService =
        new LagService(
            groups, lag.lookups(), nextRecords, world.clock(), world.memory().heapBytes());
    lagService.register(registry);
    new RecordTimes(partitions::table, world.workers()).register(registry);
    var transactions =
        new TransactionHealth(
            partitions,
            broker.coordinators().transactions(),
            fanOut(LagLookups.TIMEOUT_MS),
            image,
            world.clock());
    var applications =
        new ApplicationChecks(
            path,
            groups,
            lagService,
            transactions,
            fanOut(LagLookups.TIMEOUT_MS),
            configs,
            world.clock());
    onClose.add(applications::close);
    applications.start(registry);
    metrics.accept(new GroupFigures(lagService, applications::groupProblems, loop, world.clock()));
    registry.perBroker(
        ClockStatus.OPERATION,
        _ -> CompletableFuture.completedFuture(broker.clocks().status()),
        (_, status) -> status);
    registry.perBrokerRows(
        UnreadableShard.OPERATION,
        _ -> CompletableFuture.completedFuture(broker.coordinators().unreadableShards()),
        shard -> shard.partition().topic());
    new ConnectReports(partitions, groups, image, world.workers(), world.clock())
        .register(registry);
    broker.features().forEach(feature -> feature.registerOperations(registry));
    new AuditReports(world, nodeId, AuditSettings.of(configs.node().values().originals()).file())
        .register(registry);
    new HotKeyOperations(broker.hotPartitions(), fanOut(HOT_TOPICS_TIMEOUT_MS), image)
        .register(registry);
    registry.change(
        ReplicaPlan.OPERATION, new ReplicationFactorChange(sender, health.disks(), reviewer));
    registry.read(
        NodeVersion.OPERATION, (_, _) -> CompletableFuture.completedFuture(NodeVersion.CURRENT));
    registry.read(
        OpenApi.OPERATION,
        (_, _) -> CompletableFuture.completedFuture(OpenApi.of(registry.operations())));
  }

  ApiTable interceptChanges(ApiTable table, NodeAudit audit) {
    var consent = new ConsentCheck(reviewer, access.authorization());
    return ChangeInterceptor.around(table, consent, audit.log());
  }

  /// Serves the operations on the Kafka port. Goes outside the table's audit handlers, which would
  /// log a management change as a change of topic settings.
  ApiTable around(ApiTable table) {
    BrokerFanOut coordinators = fanOut(REPORT_TIMEOUT_MS);
    return table
        .intercept(
            Interceptor.DEAD_LETTER_SOURCE,
            regular ->
                new DeadLetterSourceCheck(regular, access.authorization(), coordinators, image))
        .intercept(
            Interceptor.MANAGEMENT_READ,
            regular ->
                new ReadAdapter(
                    regular,
                    dispatcher,
                    Map.of(HotTopicsAlias.RESOURCE, new HotTopicsAlias(dispatcher))))
        .intercept(
            Interceptor.MANAGEMENT_CHANGE, regular -> new ChangeAdapter(regular, dispatcher));
  }

  OperationDispatcher dispatcher() {
    return dispatcher;
  }

  ChangeOperation changes() {
    return new ChangeOperation(reviewer, sender);
  }

  HealthService health() {
    return health;
  }

  void close() {
    onClose.forEach(Runnable::run);
  }
}
