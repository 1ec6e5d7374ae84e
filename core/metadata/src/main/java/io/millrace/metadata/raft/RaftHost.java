package io.millrace.metadata.raft;

import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.identity.NodeHistory;
import io.millrace.metadata.identity.NodeProcess;
import io.millrace.metadata.identity.PeerState;
import io.millrace.metadata.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.runtime.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.ExternalKRaftMetrics;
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
/// Everything runs on the loop `raft`, which has a thread of its own in production because its
/// appends wait for the disk. The pump polls the client until it has nothing left to do, then sets
/// a timer for when it wants to be polled again; requests, answers and appends wake it before. A
/// poll that throws has found a broken invariant or a broken disk: the client is never polled again
/// and the node is told to stop.
public final class RaftHost {

  private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);

  /// Polls in one step of the loop, so that what others post gets its turn.
  private static final int POLLS_PER_STEP = 256;

  /// So many polls in a row that ask to be repeated at once, although nothing has come, are
  /// pointless: the client of an observer does so for as long as it reaches nobody (Kafka 4.4.0: no
  /// rest is left of a fetch timeout that is over).
  private static final int MOST_POINTLESS_POLLS = 16;

  /// What comes of them then. Whatever comes from outside ends it.
  private static final long POINTLESS_REST_MS = 10;

  /// At most this long between two polls.
  private static final long LONGEST_REST_MS = 60_000;

  /// The same where there are others whose silence counts: a process that is stopped while it rests
  /// takes no more than this, and [RunningClock#GRACE_NANOS], for theirs.
  private static final long LONGEST_REST_AMONG_OTHERS_MS = 250;

  /// How often a full disk is looked at.
  private static final long ROOM_CHECK_MS = 250;

  /// A start has better things to do at first.
  private static final long RESERVE_DELAY_MS = 5_000;

  /// How long a leader that stops waits for a successor. Where there is none to be had, waiting
  /// longer helps nobody.
  private static final int SHUTDOWN_TIMEOUT_MS = 1_000;

  private enum State {
    NEW,
    RUNNING,
    STOPPED
  }

  private final EventLoop loop;
  private final RunningClock clock;
  private final KafkaTime time;
  private final QuorumTimings timings;
  private final Pace pace;
  private final FollowWatch following;
  private final MetadataLog log;
  private final QuorumStateFile voteFile;
  private final String clusterId;
  private final Endpoints localListeners;
  private final Map<Integer, InetSocketAddress> staticVoters;
  private volatile Membership membership = Membership.UNKNOWN;
  private final Metrics metrics;
  private final RaftQueue queue;
  private final QuorumRoute route;
  private final RaftChannel channel;
  private final ListenerFanOut listeners;
  private final KafkaRaftClient<ApiMessageAndVersion> client;
  private final HostedRaftClient hosted;
  private final RaftGate gate;
  private final NodeHistory history;
  private final CommittedHistory committed;
  private final PeerVerifier verifier;
  private final RaftInbox inbox;
  private final LocalSignals signals;
  private final Succession succession;
  private final LeaderPulse pulse;
  private final LogContext logContext;
  private final BiConsumer<String, Throwable> onFault;
  private int pointlessPolls;
  private State state = State.NEW;
  private boolean stopping;

  private @Nullable Timer rest;
  private @Nullable Timer reserveTimer;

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
    this.time = KafkaTime.steady(clock, this::pace);
    this.pace = new Pace(clock);
    var failures = new ControllerFailures();
    this.following = new FollowWatch(clock, failures);
    this.timings = QuorumTimings.of(settings, identity.nodeId());
    this.clusterId = identity.clusterId();
    this.localListeners = localListeners(endpoints);
    this.staticVoters = settings.staticVoters();
    this.logContext = new LogContext("[Raft id=" + identity.nodeId() + "] ");
    this.voteFile =
        new QuorumStateFile(
            world.disk(),
            identity.metadataDirectory().resolve(MetadataLog.FOLDER),
            log::spendReserve);
    this.metrics = new Metrics(time);
    this.queue = new RaftQueue(loop, this::pump, this::admit);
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
            queue,
            log,
            new GrowingBatches(),
            time,
            new Expirations(loop),
            timings.fetchMaxWaitMs(),
            settings.isController(),
            identity.clusterId(),
            bootstrapServers(settings, endpoints),
            localListeners(endpoints),
            logContext,
            Random.from(world.entropy().stream("raft")),
            timings.config());
    this.inbox = new RaftInbox(client, time, world.clock());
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
    this.pulse =
        new LeaderPulse(
            loop,
            world.loops().getFirst(),
            world.clock(),
            identity.nodeId(),
            localListeners(endpoints),
            timings);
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

  private static List<InetSocketAddress> bootstrapServers(
      QuorumSettings settings, QuorumEndpoints endpoints) {
    List<InetSocketAddress> servers = settings.bootstrapServers();
    if (!servers.isEmpty() || !settings.staticVoters().isEmpty()) {
      return servers;
    }
    // The client demands a place to look for a leader. A quorum of one has nobody else.
    return endpoints.controller().stream().limit(1).map(RaftHost::address).toList();
  }

  private static Endpoints localListeners(QuorumEndpoints endpoints) {
    Map<ListenerName, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints.controller()) {
      addresses.put(ListenerName.normalised(endpoint.listener()), address(endpoint));
    }
    return Endpoints.fromInetSocketAddresses(addresses);
  }

  private static InetSocketAddress address(Endpoint endpoint) {
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }

  /// The client for the controller and the image; listeners register before [#start], in the order
  /// in which they are to be called.
  public RaftClient<ApiMessageAndVersion> client() {
    return hosted;
  }

  /// Whether this node has not heard from a quorum leader for longer than an election takes. Pauses
  /// of this process do not count. Any thread.
  public boolean hasLostLeader() {
    return following.lags();
  }

  /// The time since the last response of the quorum leader. Any thread.
  public long leaderSilenceNanos() {
    return following.silentNanos();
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

  /// The latest commit; [CommitPoint#NONE] until an empty or restored log has caught up. Any
  /// thread.
  public CommitPoint commitPoint() {
    return committed.isBehind() ? CommitPoint.NONE : committed.latest();
  }

  /// Reports whether the log has no such batch, and the [#commitPoint] at that time. Any thread.
  public void checkForCommit(CommitPoint point, BiConsumer<Boolean, CommitPoint> onResult) {
    ifRunning(() -> onResult.accept(committed.lacks(point), commitPoint()));
  }

  /// Whether this process has never followed a leader. Loop `raft`.
  public boolean isColdStart() {
    return !committed.hasFollowed();
  }

  /// Whether the log lacks a commit of the [#history]. Loop `raft`.
  public boolean hasLostCommits() {
    return history.commits().stream().anyMatch(committed::lacks);
  }

  /// Reports [#hasLostCommits] on the raft loop. Any thread.
  public void checkForLostCommits(Consumer<Boolean> onResult) {
    ifRunning(() -> onResult.accept(hasLostCommits()));
  }

  private void ifRunning(Runnable step) {
    loop.execute(() -> {
      try {
        if (state == State.RUNNING) {
          step.run();
        }
      } catch (RuntimeException e) {
        fail(e);
      }
    });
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
        client.initialize(staticVoters, voteFile, metrics, NO_EXTERNAL_METRICS);
      } catch (Throwable t) {
        fail(t);
        return;
      }
      state = State.RUNNING;
      onInitialized.run();
      reserveTimer = loop.schedule(RESERVE_DELAY_MS * 1_000_000, this::maintainReserve);
      pump();
    });
  }

  private void maintainReserve() {
    if (state == State.RUNNING) {
      log.maintainReserve();
      reserveTimer = loop.schedule(RESERVE_DELAY_MS * 1_000_000, this::maintainReserve);
    }
  }

  private void pump() {
    if (state != State.RUNNING) {
      return;
    }
    if (rest != null) {
      rest.cancel();
      rest = null;
    }
    for (int i = 0; i < POLLS_PER_STEP; i++) {
      clock.runs(0);
      queue.beginPoll();
      try {
        if (!stopping && log.waitsForRoom()) {
          restFor(ROOM_CHECK_MS);
          return;
        }
        route.choose(listener -> RaftClients.reachesPeers(client, listener));
        voteFile.during(client::poll);
        committed.advance(RaftClients.leads(client));
        membership = Membership.of(client);
      } catch (Throwable t) {
        fail(t);
        return;
      }
      if (state != State.RUNNING) {
        return;
      }
      long restMs = queue.restMs();
      if (restMs > 0) {
        pointlessPolls = 0;
        restFor(Math.min(restMs, longestRestMs()));
        return;
      }
      pointlessPolls = queue.isBusy() ? 0 : pointlessPolls + 1;
      if (pointlessPolls >= MOST_POINTLESS_POLLS) {
        restFor(POINTLESS_REST_MS);
        return;
      }
    }
    loop.execute(this::pump);
  }

  private long longestRestMs() {
    return RaftClients.isOnlyVoter(client) ? LONGEST_REST_MS : LONGEST_REST_AMONG_OTHERS_MS;
  }

  private void restFor(long ms) {
    lookWhetherItFollows();
    long nanos = ms * 1_000_000;
    clock.runs(nanos);
    rest = loop.schedule(nanos, this::pump);
  }

  private void fail(Throwable cause) {
    state = State.STOPPED;
    succession.close();
    channel.close();
    onFault.accept("The raft client failed", cause);
  }

  /// Takes a request of the quorum that came in on a controller listener: Fetch, FetchSnapshot,
  /// Vote, BeginQuorumEpoch, EndQuorumEpoch, DescribeQuorum, AddRaftVoter, RemoveRaftVoter,
  /// UpdateRaftVoter. Any thread.
  ///
  /// @param listener the listener that it came in on
  /// @param onResponse gets the answer once, on any thread; a Fetch answer's records lie in memory
  public void handle(
      ListenerName listener,
      RequestHeaderData header,
      ApiMessage request,
      Consumer<ApiMessage> onResponse) {
    if (!RequestForm.isSound(request)) {
      onResponse.accept(RaftGate.errorResponse(request, Errors.INVALID_REQUEST));
      return;
    }
    Consumer<ApiMessage> onAnswer =
        request instanceof FetchRequestData fetch
            ? pulse.watch(listener, header.requestApiVersion(), fetch, onResponse)
            : onResponse;
    Consumer<ApiMessage> withState =
        response -> {
          if (PeerState.in(request) != null) {
            attachState(response);
          }
          onAnswer.accept(response);
        };
    // On the loop, so that the response is completed there too.
    Runnable toClient = () -> inbox.deliver(listener, header, request, withState);
    // No switch over the kinds, which costs the first election of a process (decision 10).
    if (request instanceof VoteRequestData vote
        && clusterId.equals(vote.clusterId())
        && Succession.isPreVote(vote)) {
      loop.execute(() -> {
        if (state == State.RUNNING) {
          succession.onPreVote(vote, header.requestApiVersion(), onResponse::accept, toClient);
        } else {
          toClient.run();
        }
      });
    } else if (request instanceof EndQuorumEpochRequestData resignation) {
      loop.execute(() -> {
        toClient.run();
        if (state == State.RUNNING) {
          succession.onLeaderGone(resignation);
        }
      });
    } else if (request instanceof BeginQuorumEpochRequestData) {
      loop.execute(() -> {
        toClient.run();
        // After the poll in which the client learns of the leader.
        loop.execute(channel::retryNow);
      });
    } else {
      loop.execute(toClient);
    }
  }

  private void onHeard(int nodeId, long usualNanos) {
    pace.onHeard(nodeId, usualNanos);
    if (state == State.RUNNING && RaftClients.leaderId(client).orElse(-1) == nodeId) {
      following.onCurrent(client.highWatermark());
    }
  }

  private void lookWhetherItFollows() {
    if (RaftClients.leads(client)) {
      following.onCurrent(client.highWatermark());
    } else if (!stopping) {
      following.look(RaftClients.leaderId(client).orElse(-1), client.highWatermark());
    }
  }

  /// By how much longer the client's timers last than configured.
  private double pace() {
    if (state != State.RUNNING || pace.isNormal()) {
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
      if (state == State.RUNNING && RaftClients.leads(client)) {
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
        if (state == State.RUNNING) {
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
      if (state != State.RUNNING) {
        state = State.STOPPED;
        closeLog();
        onStopped.run();
        return;
      }
      stopping = true;
      if (reserveTimer != null) {
        reserveTimer.cancel();
      }
      if (!handOver) {
        state = State.STOPPED;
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
            state = State.STOPPED;
            loop.execute(() -> finishStop(onStopped));
          });
    });
  }

  private void finishStop(Runnable onStopped) {
    if (rest != null) {
      rest.cancel();
    }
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

  private static final ExternalKRaftMetrics NO_EXTERNAL_METRICS = _ -> {};
}
