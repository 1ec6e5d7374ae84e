package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.ModuleSettings;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.controller.LeaderConnection;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.api.Forwarder;
import io.millrace.server.api.GrowthForwarder;
import io.millrace.server.api.ReplicaAdmission;
import io.millrace.server.api.TopicCreation;
import io.millrace.server.api.config.BrokerLoggers;
import io.millrace.server.api.config.Loggers;
import io.millrace.server.api.controller.ControllerApis;
import io.millrace.server.api.controller.ControllerCalls;
import io.millrace.server.api.controller.ControllerForwarder;
import io.millrace.server.api.controller.ControllerRoute;
import io.millrace.server.api.controller.EnvelopeRoute;
import io.millrace.server.api.controller.LocalRoute;
import io.millrace.server.api.data.AlterReplicaLogDirsHandler;
import io.millrace.server.api.data.ClusterTopics;
import io.millrace.server.api.data.DeleteRecordsHandler;
import io.millrace.server.api.data.DescribeLogDirsHandler;
import io.millrace.server.api.data.DescribeProducersHandler;
import io.millrace.server.api.data.FetchHandler;
import io.millrace.server.api.data.ListOffsetsHandler;
import io.millrace.server.api.data.OffsetForLeaderEpochHandler;
import io.millrace.server.api.data.ProduceHandler;
import io.millrace.server.api.data.ProduceVerification;
import io.millrace.server.api.data.ReplicaChoice;
import io.millrace.server.api.group.GroupApis;
import io.millrace.server.api.offload.RequestOffload;
import io.millrace.server.api.transaction.TransactionApis;
import io.millrace.server.api.transaction.Transactions;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.TopicGrowth;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.jspecify.annotations.Nullable;

/// Which APIs a node answers on which listener, and its way to the active controller for what only
/// that may do.
final class NodeApis {

  private final World world;
  private final NodeConfig config;
  private final ConfigView configs;
  private final ClientClusterView cluster;
  private final QuorumNode quorum;
  private final Authorization authorization;
  private final BrokerLoggers loggers;
  private final @Nullable ControllerCalls calls;
  private final EventLoop forwardLoop;
  private final LeaderConnection forwardConnection;
  private final EnvelopeRoute envelopes;
  private final ControllerForwarder controllerForwarder;
  private final AdminApis admin;
  private final WorkerShare slowLane;
  private final FetchSessions sessions;
  private final RequestOffload offload;

  NodeApis(
      World world,
      NodeConfig config,
      ConfigView configs,
      ClientClusterView cluster,
      Supplier<TopicTable> hosted,
      QuorumNode quorum,
      Authorization authorization,
      ClientQuotas quotas,
      Peers controllers) {
    this.world = world;
    this.config = config;
    this.configs = configs;
    this.cluster = cluster;
    this.quorum = quorum;
    this.authorization = authorization;
    loggers = new BrokerLoggers(config.nodeId(), Loggers.ofThisProcess());
    calls = config.roles().controller() ? controllerCalls(quotas) : null;
    forwardLoop = world.internalLoop();
    forwardConnection =
        new LeaderConnection(
            controllers, forwardLoop, quorum.controllers(), "forwarding-" + config.nodeId());
    envelopes = new EnvelopeRoute(forwardLoop, forwardConnection, config::principalSerde);
    controllerForwarder = forwarder();
    slowLane = WorkerShare.forClients(world.workers());
    sessions =
        new FetchSessions(
            world.clock(),
            forwardLoop,
            new FetchSessions.Limits(
                ModuleSettings.fetchSessionSlots(config.values()),
                FetchSessions.budget(world),
                ModuleSettings.replication(config.values(), world.loops().size())
                    .sessionRefreshNanos()),
            world.entropy().stream("fetch-sessions"));
    offload =
        new RequestOffload(
            world,
            cluster::image,
            id -> hosted.get().partition(id) instanceof Partition found && found.disk().isSlow(),
            Coordinators.groupLoops(world),
            Coordinators.transactionLoops(world));
    admin = new AdminApis(cluster, authorization, configs, loggers, world.clock());
  }

  private ControllerCalls controllerCalls(ClientQuotas quotas) {
    return new ControllerCalls(
        quorum.controller(),
        quorum.controllerHost()::registerBroker,
        quorum.controllerHost()::heartbeat,
        quorum.controllerHost().reassignments(),
        quorum.controllerHost().limits(),
        quorum.raft()::handle,
        quorum.controllerHost().clock(),
        quotas,
        authorization,
        quorum::image,
        loggers,
        config);
  }

  /// Goes outside all other handlers of a table.
  ApiTable offloaded(ApiTable table) {
    return table.aroundAll(offload::around);
  }

  /// Those of the broker's readers.
  FetchSessions fetchSessions() {
    return sessions;
  }

  /// Forwards clients' requests to the active controller, and must hear which that is.
  EnvelopeRoute envelopes() {
    return envelopes;
  }

  /// See [ControllerForwarder#drain].
  void drainChanges(EventLoop loop, Runnable then) {
    controllerForwarder.drain(loop, then);
  }

  /// Asks other nodes nothing any more.
  void close() {
    forwardLoop.execute(forwardConnection::close);
  }

  private long committedOffset() {
    return quorum.raft().client().highWatermark().orElse(0) - 1;
  }

  private ControllerForwarder forwarder() {
    ControllerCalls here = calls;
    ControllerRoute local = here == null ? null : new LocalRoute(here, this::committedOffset);
    return new ControllerForwarder(
        () -> {
          int leaderId = quorum.raft().client().leaderAndEpoch().leaderId().orElse(-1);
          if (leaderId < 0) {
            return null;
          }
          return leaderId == config.nodeId() && local != null ? local : envelopes;
        },
        world.clock(),
        configs.current().values().requestTimeoutMs(),
        cluster::whenPublished);
  }

  /// The APIs of broker listeners.
  ApiTable broker(
      Partitions partitions,
      Coordinators coordinators,
      TopicGrowth growth,
      List<FeatureInstance> features) {

    Forwarder forwarder =
        new ReplicaAdmission(
            new GrowthForwarder(controllerForwarder, growth),
            config.nodeId(),
            cluster,
            authorization,
            configs,
            () -> partitions.table().partitions().size(),
            world.memory().heapBytes());
    TopicCreation creation = new TopicCreation(forwarder, cluster, configs);
    AtomicReference<ApiTable> table = new AtomicReference<>();
    ApiTable.Builder apis = ApiTable.builder();
    admin.addToBroker(apis, table::get, forwarder, creation);
    data(apis, partitions, coordinators, creation);
    TransactionApis.addToBroker(
        apis,
        new Transactions(
            coordinators.transactions(),
            coordinators.markers(),
            coordinators.groups().service(),
            quorum.producerIds(),
            cluster,
            authorization),
        world.workers());
    GroupApis.addToBroker(
        apis,
        coordinators.groups().service(),
        cluster,
        authorization,
        config.values(),
        creation,
        forwarder,
        coordinators.transactions()::shardOf,
        world.clock());
    features.forEach(feature -> feature.registerBudgets(world.budgets()));
    features.forEach(feature -> feature.registerHandlers(apis));
    ApiTable built = coordinators.relay().around(apis.build());

    table.set(built);
    return built;
  }

  /// The APIs of controller listeners. Only on a controller.
  ApiTable controller() {
    if (calls == null) {
      throw new IllegalStateException("this node is not a controller");
    }
    AtomicReference<ApiTable> table = new AtomicReference<>();
    ApiTable.Builder apis = ApiTable.builder();
    admin.addToController(apis, table::get);
    ControllerApis.addTo(apis, calls, authorization, this::committedOffset);
    ApiTable built = apis.build();
    table.set(built);
    return built;
  }

  private @Nullable ReplicaChoice replicaChoice() {
    ReplicaSelector selector = ReplicaChoice.selector(config.values());
    return selector == null
        ? null
        : new ReplicaChoice(selector, config.values().getString("broker.rack"), cluster::image);
  }

  /// The controller knows of cordoned directories from metadata version 4.3 on. Before that it goes
  /// on placing replicas there.
  private List<String> cordonedLogDirs() {
    return cluster.features().metadataVersionOrThrow().isCordonedLogDirsSupported()
        ? configs.current().cordonedLogDirs()
        : List.of();
  }

  private void data(
      ApiTable.Builder apis,
      Partitions partitions,
      Coordinators coordinators,
      TopicCreation creation) {
    ClusterTopics topics = new ClusterTopics(partitions, cluster::image, replicaChoice());
    ProduceVerification verification =
        new ProduceVerification(
            coordinators.verifier(),
            () -> configs.current().verifiesTransactions(),
            connection ->
                creation.createIfMissing(
                    connection, Topic.TRANSACTION_STATE_TOPIC_NAME, world.clock().wallMs()));
    apis.serveWire(
            ApiKeys.PRODUCE,
            new ProduceHandler(
                topics, authorization, verification, slowLane, quorum.lifecycle().plainWrites()))
        .serveWire(
            ApiKeys.FETCH,
            new FetchHandler(
                topics, authorization, sessions, () -> configs.current().fetchMaxBytes()))
        .serve(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(topics, authorization, slowLane))
        .serve(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(topics, authorization))
        .serve(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(topics, authorization))
        .serve(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            new AlterReplicaLogDirsHandler(partitions, authorization))
        .serve(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(topics, authorization))
        .serve(
            ApiKeys.DESCRIBE_LOG_DIRS,
            new DescribeLogDirsHandler(
                partitions, authorization, this::cordonedLogDirs, world.disk()));
  }
}
