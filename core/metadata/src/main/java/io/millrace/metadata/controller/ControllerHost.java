package io.millrace.metadata.controller;

import com.yammer.metrics.core.MetricsRegistry;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.Plugins;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.controller.SessionLength.Reason;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.impairment.ClusterConditions;
import io.millrace.metadata.impairment.DirectoryCondition;
import io.millrace.metadata.impairment.LeadershipClaims;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.metadata.placement.RegionPlacer;
import io.millrace.metadata.raft.ControllerLinks;
import io.millrace.metadata.raft.KafkaTime;
import io.millrace.metadata.raft.RaftHost;
import io.millrace.metadata.raft.RunningClock;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.BrokerSessions;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.EligibleLeaders;
import org.apache.kafka.controller.IdleRecords;
import org.apache.kafka.controller.ImpairedReplicas;
import org.apache.kafka.controller.IsrRequirements;
import org.apache.kafka.controller.LimitChecks;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.controller.RegionReassignments;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerHeartbeatReply;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.server.common.TopicIdPartition;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hosts Kafka's `QuorumController`: gives it our clock, our randomness, the hosted raft client and
/// this node's configuration.
///
/// The controller brings one thread of its own, its event queue; the simulator puts a queue of its
/// own in that class's place. Its calls may be made from any thread; their futures complete on that
/// queue, so that whoever waits hops to its own loop.
public final class ControllerHost implements ImageListener, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ControllerHost.class);

  private static final ControllerRequestContext NOBODY =
      OwnRequests.context(new RequestHeaderData(), OptionalLong.empty());

  private final int nodeId;
  private final RaftHost raft;
  private final QuorumController controller;
  private final Reassignments reassignments;
  private final LimitChecks limits;
  private final ClusterConditions conditions = new ClusterConditions();
  private final DiskSurveys diskSurveys = new DiskSurveys();
  private final IsrRequirements requirements;
  private final ImpairedReplicas impaired;
  private final Map<String, ?> staticProperties;
  private final boolean rebalancesLeaders;
  private final IdleRecords idleRecords;
  private final Supplier<MetadataImage> latestImage;
  private final RunningClock clock;
  private final EventLoop loop;
  private final KafkaTime time;
  private final long sessionTimeoutNanos;
  private final BrokerSessionLengths sessions;
  private final BrokerRestarts restarts;
  private final InterruptedStarts interruptedStarts = new InterruptedStarts();
  private final MetricsRegistry metrics;
  private final QueueDelays queue;
  private final DelegationTokenCache tokens;
  private final List<AutoCloseable> policies = new ArrayList<>();
  private int lastLeaderId = -1;
  private volatile boolean closed;

  /// Logged once each, because a refused broker retries ten times a second.
  private final Set<Integer> refusedBrokers = ConcurrentHashMap.newKeySet();

  private ControllerHost(
      int nodeId,
      RaftHost raft,
      QuorumController controller,
      Map<String, ?> staticProperties,
      RunningClock clock,
      EventLoop loop,
      KafkaTime time,
      long sessionTimeoutNanos,
      boolean sessionIsFixed,
      boolean standalone,
      boolean rebalancesLeaders,
      Supplier<MetadataImage> image,
      MetricsRegistry metrics,
      QueueDelays queue,
      DelegationTokenCache tokens) {
    this.nodeId = nodeId;
    this.raft = raft;
    this.controller = controller;
    this.latestImage = image;
    this.staticProperties = staticProperties;
    this.rebalancesLeaders = rebalancesLeaders;
    this.requirements = new IsrRequirements(controller, staticProperties);
    this.impaired = new ImpairedReplicas(controller, conditions, requirements);
    this.idleRecords =
        new IdleRecords(controller, loop, () -> standalone && !closed && hasOtherBroker());
    this.restarts = new BrokerRestarts(nodeId, clock, sessionTimeoutNanos);
    this.limits = new LimitChecks(controller, staticProperties);
    raft.observeAppends(limits::onAppend);
    this.reassignments =
        new Reassignments(
            controller,
            (context, partitions) ->
                EligibleLeaders.forgetStrangers(controller, context, partitions),
            new RegionReassignments(controller, staticProperties, limits)::alter,
            limits::createPartitions);
    this.clock = clock;
    this.loop = loop;
    this.time = time;
    this.sessionTimeoutNanos = sessionTimeoutNanos;
    this.sessions =
        new BrokerSessionLengths(
            clock,
            new SessionLength(sessionTimeoutNanos, sessionIsFixed),
            id ->
                image.get().cluster().broker(id) instanceof BrokerRegistration registered
                    && Capability.lacksAll(registered),
            (broker, epoch, nanos) ->
                BrokerSessions.lastHeard(controller, broker, epoch, time, -nanos));
    this.metrics = metrics;
    this.queue = queue;
    this.tokens = tokens;
  }

  /// Makes the controller, which registers with the raft client and rests until raft starts.
  ///
  /// @param bootstrap what the first active controller writes into an empty metadata log
  /// @param onFault told, on the controller's thread, of a fault that this node must stop for
  public static ControllerHost open(
      World world,
      QuorumSettings settings,
      NodeIdentity identity,
      RaftHost raft,
      BootstrapMetadata bootstrap,
      Supplier<MetadataImage> image,
      Function<Capability, Optional<String>> refusals,
      BiConsumer<String, Throwable> onFault) {
    AbstractConfig config = settings.config();
    RunningClock clock = new RunningClock(world.clock(), "The controller's process");
    KafkaTime time = KafkaTime.wall(clock);
    KafkaConfigSchema schema = configSchema();
    MetricsRegistry registry = new MetricsRegistry();
    int sessionTimeoutMs = config.getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
    var queue = new QueueDelays(registry, time, sessionTimeoutMs, clock);
    DelegationTokenCache tokens = new ExpirableTokens(world.clock());
    var topicPolicy =
        Plugins.create(
            config,
            ServerLogConfigs.CREATE_TOPIC_POLICY_CLASS_NAME_CONFIG,
            CreateTopicPolicy.class);
    var configPolicy =
        Plugins.create(
            config,
            ServerLogConfigs.ALTER_CONFIG_POLICY_CLASS_NAME_CONFIG,
            AlterConfigPolicy.class);
    QuorumController.Builder builder =
        new QuorumController.Builder(identity.nodeId(), identity.clusterId())
            .setTime(time)
            .setThreadNamePrefix("controller-")
            .setConfigSchema(schema)
            .setCreateTopicPolicy(topicPolicy)
            .setAlterConfigPolicy(configPolicy)
            .setRaftClient(raft.client())
            .setQuorumFeatures(
                new QuorumFeatures(
                    identity.nodeId(),
                    QuorumFeatures.defaultSupportedFeatureMap(
                        config.getBoolean(ServerConfigs.UNSTABLE_FEATURE_VERSIONS_ENABLE_CONFIG)),
                    new ArrayList<>(settings.staticVoters().keySet())))
            .setDefaultReplicationFactor(
                config.getInt(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG).shortValue())
            .setDefaultNumPartitions(config.getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG))
            .setReplicaPlacer(
                new RegionPlacer(Random.from(world.entropy().stream("replica-placer"))))
            .setSessionTimeoutNs(sessionTimeoutMs * 1_000_000L)
            // The server runs the periodic election, so that it can leave out restarted brokers.
            .setLeaderImbalanceCheckIntervalNs(OptionalLong.empty())
            .setMaxIdleIntervalNs(maxIdleNs(config))
            .setMetrics(queue)
            .setConfigurationValidator(new ConfigurationRules(config, schema, refusals))
            .setSupportedConfigChecker(RegionSettings.supportedConfigs())
            .setStaticConfig(config.originals())
            .setBootstrapMetadata(bootstrap)
            .setFatalFaultHandler(fatal(onFault))
            .setNonFatalFaultHandler(NON_FATAL)
            .setUncleanLeaderElectionCheckIntervalMs(
                config.getLong(ReplicationConfigs.UNCLEAN_LEADER_ELECTION_INTERVAL_MS_CONFIG))
            .setControllerPerformanceSamplePeriodMs(
                config.getLong(KRaftConfigs.CONTROLLER_PERFORMANCE_SAMPLE_PERIOD_MS))
            .setControllerPerformanceAlwaysLogThresholdMs(
                config.getLong(KRaftConfigs.CONTROLLER_PERFORMANCE_ALWAYS_LOG_THRESHOLD_MS));
    setDelegationTokens(builder, new DelegationTokenManagerConfigs(config), tokens);
    try {
      ControllerHost host =
          new ControllerHost(
              identity.nodeId(),
              raft,
              builder.build(),
              config.originals(),
              clock,
              world.controlLoop(),
              time,
              sessionTimeoutMs * 1_000_000L,
              settings.isSessionFixed(),
              config.getInt(MetadataLogConfig.METADATA_MAX_IDLE_INTERVAL_MS_CONFIG)
                  == QuorumSettings.MAX_IDLE_ALONE_MS,
              config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG),
              image,
              registry,
              queue,
              tokens);
      topicPolicy.ifPresent(host.policies::add);
      configPolicy.ifPresent(host.policies::add);
      host.loop.execute(host::tellThatItRuns);
      return host;
    } catch (Exception e) {
      throw new IllegalStateException("the controller cannot be made", e);
    }
  }

  private static void setDelegationTokens(
      QuorumController.Builder builder,
      DelegationTokenManagerConfigs config,
      DelegationTokenCache tokens) {
    builder
        .setDelegationTokenCache(tokens)
        .setDelegationTokenMaxLifeMs(config.delegationTokenMaxLifeMs())
        .setDelegationTokenExpiryTimeMs(config.delegationTokenExpiryTimeMs())
        .setDelegationTokenExpiryCheckIntervalMs(config.delegationTokenExpiryCheckIntervalMs());
    if (config.tokenAuthEnabled()) {
      builder.setDelegationTokenSecretKey(config.delegationTokenSecretKey().value());
    }
  }

  private static OptionalLong maxIdleNs(AbstractConfig config) {
    int ms = config.getInt(MetadataLogConfig.METADATA_MAX_IDLE_INTERVAL_MS_CONFIG);
    return ms > 0 ? OptionalLong.of(ms * 1_000_000L) : OptionalLong.empty();
  }

  /// Kafka's definitions of topic and broker settings, and which broker setting a topic setting
  /// inherits from.
  public static KafkaConfigSchema configSchema() {
    Map<ConfigResource.Type, ConfigDef> definitions = new LinkedHashMap<>();
    definitions.put(ConfigResource.Type.BROKER, AbstractKafkaConfig.CONFIG_DEF);
    ConfigDef topic = LogConfig.configDefCopy();
    AddedTopicSettings.TOPIC_KEYS.values().forEach(topic::define);
    definitions.put(ConfigResource.Type.TOPIC, topic);
    return new KafkaConfigSchema(definitions, ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);
  }

  private static FaultHandler fatal(BiConsumer<String, Throwable> onFault) {
    return (message, cause) -> {
      RuntimeException fault = new IllegalStateException(message, cause);
      onFault.accept("The controller failed: " + message, fault);
      return fault;
    };
  }

  private static final FaultHandler NON_FATAL =
      (message, cause) -> {
        LOG.error("Non-fatal controller fault: {}", message, cause);
        return new IllegalStateException(message, cause);
      };

  /// As often as the controller looks whose session is over.
  private void tellThatItRuns() {
    if (!closed) {
      long again = sessionTimeoutNanos / 8;
      clock.runs(again);
      extendNeededSessions();
      loop.schedule(again, this::tellThatItRuns);
    }
  }

  private void extendNeededSessions() {
    boolean slow = controller.isActive() && queue.isSlow();
    Set<Integer> silent = sessions.silent();
    if (slow) {
      // Not through the queue, where the expiry of these sessions may come first.
      silent.stream()
          .map(latestImage.get().cluster()::broker)
          .filter(broker -> broker != null && !broker.fenced())
          .forEach(broker -> sessions.addReason(broker, Reason.SLOW_CONTROLLER));
    } else if (!silent.isEmpty()) {
      requirements.findNeeded(
          sessions::silent, broker -> sessions.addReason(broker, Reason.NEEDED_REPLICA));
    }
  }

  /// The controller's clock, which stands still while this process does: what brokers sent
  /// meanwhile has not been heard yet, so that they are not fenced for its own sleep. Deadlines of
  /// calls count by it.
  public Clock clock() {
    return clock;
  }

  public QuorumController controller() {
    return controller;
  }

  public LimitChecks limits() {
    return limits;
  }

  /// How partitions get other replicas.
  public Reassignments reassignments() {
    return reassignments;
  }

  /// Registers a broker, also one that was killed and is back before its session has run out.
  ///
  /// Kafka refuses such a broker (DUPLICATE_BROKER_REGISTRATION) for up to
  /// `broker.session.timeout.ms`, because the former process might still be alive. [BrokerRestarts]
  /// has the exceptions.
  public CompletableFuture<BrokerRegistrationReply> registerBroker(
      ControllerRequestContext context, BrokerRegistrationRequestData request) {
    if (!Capability.LINKS.isIn(request)
        && (LinkedTopic.anyIsReadOnly(latestImage.get())
            || !TableRegistry.LEASED.isEmpty(latestImage.get()))) {
      String reason =
          "Broker "
              + request.brokerId()
              + " cannot join: it does not support cluster links and would accept writes to mirror topics, or without a lease. Upgrade it.";
      if (refusedBrokers.add(request.brokerId())) {
        LOG.warn(reason);
      }
      return CompletableFuture.failedFuture(new UnsupportedVersionException(reason));
    }
    BrokerSessions.endFormerProcess(
        controller,
        request,
        former -> {
          interruptedStarts.onRegistration(request, former, controller.curClaimEpoch());
          return restarts.replaces(request, former);
        },
        time,
        sessionTimeoutNanos);
    return controller.registerBroker(context, request);
  }

  /// Takes a broker's heartbeat, its own or one on its behalf. Any thread.
  public CompletableFuture<BrokerHeartbeatResponseData> heartbeat(
      ControllerRequestContext context, BrokerHeartbeatRequestData request) {
    CompletableFuture<BrokerHeartbeatReply> reply =
        controller.processBrokerHeartbeat(context, request);
    if (!request.wantFence()) {
      interruptedStarts.onUnfenceRequest(request.brokerId());
      restarts.onHeartbeat(request.brokerId());
      sessions.onHeartbeat(request);
      idleRecords.startIfNeeded();
    }
    return reply.thenApply(accepted -> respond(request, accepted));
  }

  private boolean hasOtherBroker() {
    return latestImage.get().cluster().brokers().values().stream()
        .anyMatch(broker -> broker.id() != nodeId && !broker.fenced());
  }

  private BrokerHeartbeatResponseData respond(
      BrokerHeartbeatRequestData request, BrokerHeartbeatReply reply) {
    int broker = request.brokerId();
    var decided =
        conditions.onReport(
            broker,
            DirectoryCondition.in(request),
            () ->
                latestImage.get().cluster().brokers().values().stream()
                    .filter(peer -> !peer.fenced() && peer.id() != broker)
                    .map(BrokerRegistration::id)
                    .toList());
    var claims = LeadershipClaims.AFTER_IMPAIRMENT.in(request);
    claims.addAll(grantedRestartClaims(request));
    impaired.onHeartbeat(broker, decided.stream().anyMatch(DirectoryCondition::isImpaired), claims);
    var response = toResponse(reply);
    DirectoryCondition.attach(decided, response);
    diskSurveys.onHeartbeat(request, response);
    return response;
  }

  /// The broker has waited for its own `leader.return.delay.ms`. A configured
  /// `leader.imbalance.check.interval.seconds` leaves all elections to that periodic check.
  private List<TopicIdPartition> grantedRestartClaims(BrokerHeartbeatRequestData request) {
    if (staticProperties.containsKey(
        ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG)) {
      return List.of();
    }
    LeaderPlanner planner = leaderPlanner(latestImage.get(), Set.of());
    return LeadershipClaims.AFTER_RESTART.in(request).stream().filter(planner::grants).toList();
  }

  /// A planner with this controller's settings, and the directory conditions reported to it.
  public LeaderPlanner leaderPlanner(MetadataImage image, Set<Integer> restarted) {
    return new LeaderPlanner(
        image, staticProperties, rebalancesLeaders, restarted, conditions::isImpaired);
  }

  public DiskSurveys diskSurveys() {
    return diskSurveys;
  }

  public static BrokerHeartbeatResponseData toResponse(BrokerHeartbeatReply reply) {
    return new BrokerHeartbeatResponseData()
        .setIsCaughtUp(reply.isCaughtUp())
        .setIsFenced(reply.isFenced())
        .setShouldShutDown(reply.shouldShutDown());
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {}

  /// Begins the brokers' sessions if this controller has been elected.
  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    int formerId = lastLeaderId == nodeId ? -1 : lastLeaderId;
    if (leaderId >= 0) {
      lastLeaderId = leaderId;
    }
    if (leaderId == nodeId) {
      raft.links(links -> beginSessions(links, formerId));
    }
  }

  /// @param formerId of the active controller before this one; negative if there was no other
  private void beginSessions(ControllerLinks links, int formerId) {
    MetadataImage image = latestImage.get();
    sessions.onElected();
    restarts.onElected();
    conditions.clear();
    if (image.cluster().brokers().values().stream().allMatch(BrokerRegistration::fenced)) {
      // Nobody has a session. And an empty metadata log has no features yet: asking would cost this
      // controller its office.
      return;
    }
    long silentNanos = links.silentNanos(formerId);
    boolean plainWrites = raft.hasPlainWrites(formerId);
    controller
        .finalizedFeatures(NOBODY)
        .whenComplete((_, _) -> {
          sessions.onActive(links, image, formerId, silentNanos, plainWrites);
          extendNeededSessions();
        });
  }

  /// Kafka's controller metrics, by their names there.
  public MetricsRegistry metrics() {
    return metrics;
  }

  /// The delegation tokens that the controller knows.
  public DelegationTokenCache delegationTokens() {
    return tokens;
  }

  /// Ends the controller's queue; calls under way fail. Blocks until its thread has ended.
  @Override
  public void close() {
    closed = true;
    controller.beginShutdown();
    try {
      controller.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    policies.forEach(Plugins::close);
    metrics.shutdown();
  }
}
