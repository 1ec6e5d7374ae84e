package io.millrace.metadata.raft;

import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.identity.NodeHistory;
import io.millrace.metadata.identity.NodeProcess;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RecordsSnapshotReader;
import org.apache.kafka.snapshot.SnapshotReader;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hosts Kafka's `KafkaRaftClient`: our log, network, clock and randomness under it, and a pump
/// around it that never blocks.
///
/// Everything runs on the loop `raft`, which has its own thread because appends wait for the disk.
public final class RaftHost {

  private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);

  private static final long LONGEST_REST_MS = 60_000;

  /// Applies where there are others whose silence counts: a process that is stopped while it rests
  /// takes no more than this, and [RunningClock#GRACE_NANOS], for theirs.
  private static final long LONGEST_REST_AMONG_OTHERS_MS = 250;

  /// A start has better things to do at first.
  private static final long RESERVE_DELAY_MS = 5_000;

  /// How long a leader that stops waits for a successor. Where there is none to be had, waiting
  /// longer helps nobody.
  private static final int SHUTDOWN_TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final RunningClock clock;
  private final KafkaTime time;
  private final QuorumTimings timings;
  private final Pace pace;
  private final FollowWatch following;
  private final MetadataLog log;
  private final QuorumStateFile voteFile;
  private final String clusterId;
  private final Map<Integer, InetSocketAddress> staticVoters;
  private volatile Membership membership = Membership.UNKNOWN;
  private final Metrics metrics;
  private final Endpoints localListeners;
  private final RaftPump pump;
  private final RaftRequests requests;
  private final PeriodicTask reserveUpkeep;
  private final QuorumRoute route;
  private final RaftChannel channel;
  private final ListenerFanOut listeners;
  private final KafkaRaftClient<ApiMessageAndVersion> client;
  private final HostedRaftClient hosted;
  private final RaftGate gate;
  private final NodeHistory history;
  private final CommittedHistory committed;
  private final PeerVerifier verifier;
  private final LocalSignals signals;
  private final Succession succession;
  private final LogContext logContext;
  private final BiConsumer<String, Throwable> onFault;

  private RaftHost(
      World world,
      EventLoop loop,
      MetadataLog log,
      NodeHistory history,
      QuorumSettings settings,
      NodeIdentity identity,
      QuorumEndpoints endpoints,
      List<Peers> controllers,
      BiConsumer<String, Throwable> onFault) {
    this.loop = loop;
    this.log = log;
    this.history = history;
    this.committed =
        new CommittedHistory(
            log, identity.metadataDirectory().resolve(MetadataLog.FOLDER), history.commits());
    this.onFault = onFault;
    this.clock = new RunningClock(world.clock(), "The loop raft");
    this.pump = new RaftPump(loop, clock, log.reserve(), new Polls(), this::admit);
    this.time = KafkaTime.steady(clock, this::pace);
    this.pace = new Pace(clock);
    var failures = new ControllerFailures();
    this.following = new FollowWatch(clock, failures);
    this.timings = QuorumTimings.of(settings, identity.nodeId());
    this.clusterId = identity.clusterId();
    this.localListeners = RaftAddresses.localListeners(endpoints);
    this.staticVoters = settings.staticVoters();
    this.logContext = new LogContext("[Raft id=" + identity.nodeId() + "] ");
    this.voteFile =
        new QuorumStateFile(
            world.disk(),
            identity.metadataDirectory().resolve(MetadataLog.FOLDER),
            log.reserve()::spend);
    this.metrics = new Metrics(time);
    this.reserveUpkeep = new PeriodicTask(RESERVE_DELAY_MS, log.reserve()::maintain);
    this.route = new QuorumRoute(controllers);
    this.channel =
        new RaftChannel(
            world,
            route,
            identity.nodeId(),
            timings,
            this::isKnown,
            failures,
            this::attachState,
            (id, usual) -> loop.execute(() -> onHeard(id, usual)));
    this.listeners = new ListenerFanOut(this::openSnapshot);
    this.client =
        RaftClients.create(
            identity.nodeId(),
            identity.metadataDirectoryId(),
            new MetadataRecordSerde(),
            channel,
            pump.queue(),
            log,
            new GrowingBatches(),
            time,
            new Expirations(loop),
            timings.fetchMaxWaitMs(),
            settings.isController(),
            identity.clusterId(),
            RaftAddresses.bootstrapServers(settings, endpoints),
            localListeners,
            logContext,
            Random.from(world.entropy().stream("raft")),
            timings.config());
    var inbox = new RaftInbox(client, time, world.clock());
    this.signals =
        new LocalSignals(
            identity.nodeId(),
            clusterId,
            route.preferredListener(),
            () -> (long) (timings.config().fetchTimeoutMs() * pace()),
            client,
            log,
            inbox,
            pace::silentNanos);
    this.succession = new Succession(loop, signals);
    var pulse =
        new LeaderPulse(
            loop, world.controlLoop(), world.clock(), identity.nodeId(), localListeners, timings);
    log.onLeaderSync(pulse::onSync);
    log.onCut(offset -> RaftClients.readAgainFrom(client, offset));
    this.hosted = new HostedRaftClient(client, listeners);
    this.gate =
        new RaftGate(
            new PeerClaims(identity.nodeId(), clusterId, new ClientView(client, channel, time)),
            () -> RaftClients.isVoter(client),
            () -> RaftClients.seeksItsLeader(client),
            signals::doubtEpoch);
    long startedNanos = world.clock().nanos();
    this.verifier =
        new PeerVerifier(
            client,
            log,
            committed,
            history,
            NodeProcess.of(world.disk(), settings, identity, endpoints),
            clock,
            () -> (world.clock().nanos() - startedNanos) / 1_000_000);
    this.requests =
        new RaftRequests(loop, clusterId, pump, inbox, succession, pulse, verifier, channel);
    log.beforeTruncation(committed::checkLogEnd);
    client.register(listeners);
  }

  /// Opens the metadata log below the identity's metadata directory. Blocks.
  ///
  /// @param controllers the ways to other controllers, the preferred one first
  /// @param onFault told, on the raft loop, when the client has failed for good
  public static RaftHost open(
      World world,
      QuorumSettings settings,
      NodeIdentity identity,
      QuorumEndpoints endpoints,
      List<Peers> controllers,
      BiConsumer<String, Throwable> onFault)
      throws IOException {
    NodeHistory history = NodeHistory.read(world.disk(), identity.directoryIds().keySet());
    EventLoop loop = world.dedicatedLoop("raft");
    MetadataLog log =
        MetadataLog.open(
            world, loop, identity.metadataDirectory(), new MetadataLogConfig(settings.config()));
    try {
      return new RaftHost(
          world, loop, log, history, settings, identity, endpoints, controllers, onFault);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// The client for the controller and the image; listeners register before [#start], in the order
  /// in which they are to be called.
  public RaftClient<ApiMessageAndVersion> client() {
    return hosted;
  }

  /// Shows each batch that the controller writes to one observer, on the controller's thread.
  public void observeAppends(Consumer<List<ApiMessageAndVersion>> observer) {
    hosted.onAppend = observer;
  }

  /// Whether this node has not heard from a quorum leader for longer than an election takes. Pauses
  /// of this process do not count. Any thread.
  public boolean hasLostLeader() {
    return following.lags();
  }

  /// Any thread.
  public Membership membership() {
    return membership;
  }

  /// Any thread, after the first image.
  public Set<Integer> voterIds() {
    return RaftClients.voterIds(client);
  }

  public NodeHistory history() {
    return history;
  }

  /// The time of the last metadata record, or -1. Blocks, and must precede [#start].
  public long lastTimestamp() {
    return log.lastTimestamp();
  }

  public RaftCommits commits() {
    return new RaftCommits(pump, committed, history);
  }

  /// Kafka's metrics of the raft client.
  public Metrics metrics() {
    return metrics;
  }

  /// Reads vote, snapshot and log and begins to take part. Returns at once.
  ///
  /// @param onInitialized runs on the raft loop when [#client] can be asked: Kafka's client throws
  ///   a NullPointerException while it is being initialized, and the controller asks it who leads
  public void start(Runnable onInitialized) {
    loop.execute(() -> {
      try {
        client.initialize(staticVoters, voteFile, metrics, _ -> {});
      } catch (Throwable t) {
        pump.fail(t);
        return;
      }
      reserveUpkeep.start(loop);
      pump.start(onInitialized);
    });
  }

  private final class Polls implements RaftPump.Client {
    @Override
    public void poll() {
      route.choose(listener -> RaftClients.reachesPeers(client, listener));
      voteFile.during(client::poll);
      committed.advance(RaftClients.leads(client));
      membership = Membership.of(client);
    }

    @Override
    public long maxWaitMs() {
      return RaftClients.isOnlyVoter(client) ? LONGEST_REST_MS : LONGEST_REST_AMONG_OTHERS_MS;
    }

    @Override
    public void beforeWait() {
      if (RaftClients.leads(client)) {
        following.onCurrent(client.highWatermark());
      } else if (!pump.isShuttingDown()) {
        following.look(RaftClients.leaderId(client).orElse(-1), client.highWatermark());
      }
    }

    @Override
    public void onFailure(Throwable cause) {
      reserveUpkeep.stop();
      succession.close();
      channel.close();
      onFault.accept("The raft client failed", cause);
    }
  }

  /// Takes a Raft request that arrived on a controller listener. Any thread.
  ///
  /// @param listener the listener that it came in on
  /// @param onResponse gets the answer once, on any thread; a Fetch answer's records lie in memory
  public void handle(
      ListenerName listener,
      RequestHeaderData header,
      ApiMessage request,
      Consumer<ApiMessage> onResponse) {
    requests.handle(listener, header, request, onResponse);
  }

  private void onHeard(int nodeId, long usualNanos) {
    pace.onHeard(nodeId, usualNanos);
    if (pump.isRunning() && RaftClients.leaderId(client).orElse(-1) == nodeId) {
      following.onCurrent(client.highWatermark());
    }
  }

  /// By how much longer the client's timers last than configured.
  private double pace() {
    if (!pump.isRunning() || pace.isNormal()) {
      return 1;
    }
    if (RaftClients.isFollower(client)) {
      return timings.fetchFollowsLinks() ? pace.of(RaftClients.leaderId(client).orElse(-1)) : 1;
    }
    boolean follows =
        RaftClients.leads(client) ? timings.fetchFollowsLinks() : timings.electionFollowsLinks();
    return follows ? pace.ofAll() : 1;
  }

  /// Any thread.
  private boolean isKnown(LeaderAndEpoch leader) {
    return client.leaderAndEpoch().equals(leader);
  }

  private @Nullable RaftMessage admit(RaftMessage message, Consumer<RaftMessage> answer) {
    route.onMessage(message);
    RaftMessage verified = verifier.admit(message, answer);
    return verified == null ? null : gate.admit(verified, answer);
  }

  private void attachState(ApiMessage message) {
    verifier.attachState(message);
  }

  /// Connects to the other controllers before an election needs that. Any thread.
  public void keepReady(List<Node> others) {
    channel.keepReady(others);
  }

  /// The leader of an epoch is known to be dead: the client hears what a leader says that resigns,
  /// and begins an election without waiting for the fetch timeout. Does nothing where the client
  /// has moved on, or is itself no voter. Any thread.
  ///
  /// @param successors in the order in which they are to try; each a little after the one before
  public void leaderHasDied(int leaderId, int epoch, List<Integer> successors) {
    handle(
        route.preferredListener(),
        LocalSignals.RESIGNATION_HEADER,
        signals.resignation(leaderId, epoch, successors),
        _ -> {});
  }

  /// Builds a BeginQuorumEpoch request that any controller accepts. Any thread.
  ///
  /// @param onRequest called on the raft loop, and only if this node leads
  public void leaderAnnouncement(Consumer<ApiMessage> onRequest) {
    loop.execute(() -> {
      if (pump.isRunning() && RaftClients.leads(client)) {
        ApiMessage request =
            RaftUtil.singletonBeginQuorumEpochRequest(
                log.topicPartition(),
                clusterId,
                RaftClients.epoch(client),
                client.nodeId().orElseThrow(),
                localListeners,
                ReplicaKey.of(-1, ReplicaKey.NO_DIRECTORY_ID));
        attachState(request);
        onRequest.accept(request);
      }
    });
  }

  /// Tells the other controllers whether this node's broker has recent writes without idempotence,
  /// since its heartbeats do not reach them. Any thread.
  public void reportPlainWrites(BooleanSupplier recent) {
    verifier.reportPlainWrites(recent);
  }

  /// As that node last reported it. Loop `raft`.
  public boolean hasPlainWrites(int nodeId) {
    return verifier.hasPlainWrites(nodeId);
  }

  /// Shows what this node knows of its links to other controllers. Any thread.
  ///
  /// @param onLinks called on the raft loop
  public void links(Consumer<ControllerLinks> onLinks) {
    loop.execute(() -> onLinks.accept(pace));
  }

  /// Begins a snapshot of the committed state up to `id`. Any thread.
  ///
  /// @param onWriter gets the writer on the raft loop, or nothing when the snapshot exists, is not
  ///   wanted any more or cannot be begun; may use it on another thread
  public void createSnapshot(
      OffsetAndEpoch id,
      long lastContainedLogTimeMs,
      Consumer<Optional<SnapshotWriter<ApiMessageAndVersion>>> onWriter) {
    loop.execute(() -> {
      Optional<SnapshotWriter<ApiMessageAndVersion>> writer = Optional.empty();
      try {
        if (pump.isRunning()) {
          writer = client.createSnapshot(id, lastContainedLogTimeMs);
        }
      } catch (RuntimeException e) {
        LOG.error("Cannot start snapshot {}", id, e);
      }
      onWriter.accept(writer);
    });
  }

  private SnapshotReader<ApiMessageAndVersion> openSnapshot(OffsetAndEpoch id) {
    return RecordsSnapshotReader.of(
        log.readSnapshot(id).orElseThrow(),
        new MetadataRecordSerde(),
        BufferSupplier.create(),
        KafkaRaftClient.MAX_BATCH_SIZE_BYTES,
        true,
        logContext);
  }

  /// Flushes and closes the log.
  ///
  /// @param handOver whether to resign first, and to vote until another node leads
  /// @param onStopped runs on the raft loop, also when the client had failed before
  public void stop(boolean handOver, Runnable onStopped) {
    loop.execute(() -> {
      if (!pump.isRunning()) {
        pump.stop();
        closeLog();
        onStopped.run();
        return;
      }
      pump.beginShutdown();
      reserveUpkeep.stop();
      if (!handOver) {
        pump.stop();
        finishStop(onStopped);
        return;
      }
      client
          .shutdown(SHUTDOWN_TIMEOUT_MS)
          .whenComplete((_, failure) -> {
            if (failure != null) {
              LOG.warn("The Raft client did not shut down cleanly: {}", failure.getMessage());
            }
            // Completed inside a poll: let it return first, and poll no more.
            pump.stop();
            loop.execute(() -> finishStop(onStopped));
          });
    });
  }

  private void finishStop(Runnable onStopped) {
    succession.close();
    channel.close();
    try {
      client.close();
    } catch (RuntimeException e) {
      LOG.warn("The metadata log could not be flushed", e);
    }
    closeLog();
    onStopped.run();
  }

  private void closeLog() {
    metrics.close();
    try {
      log.close();
    } catch (RuntimeException e) {
      LOG.warn("The metadata log could not be closed cleanly; the next start checks it", e);
    }
  }
}
