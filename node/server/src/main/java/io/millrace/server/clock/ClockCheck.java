package io.millrace.server.clock;

import io.millrace.admin.report.ClockStatus;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import io.millrace.peer.ClusterPeers;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.server.clock.ClockProbe.Reading;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this node's clock with the voters' in rounds, from the first image on. With fewer than
/// three voters, or voters that report no time, a broker also asks two other brokers, so that a
/// wrong controller is outvoted.
///
/// The public methods are thread-safe. All state is confined to one connection loop.
public final class ClockCheck implements ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(ClockCheck.class);

  /// Also the interval while the clock is in doubt, and the longest delay of a broker's start.
  private static final long TICK_NANOS = 1_000_000_000L;

  private static final long INTERVAL_MS = 10_000;
  private static final int ENOUGH_VOTERS = 3;
  private static final int EXTRA_BROKERS = 2;

  private final int nodeId;
  private final boolean isBroker;
  private final VerifiedClock clock;
  private final QuorumNode quorum;
  private final EventLoop loop;
  private final ClockProbe controllers;
  private final ClockProbe brokers;
  private final PeriodicTask ticks = new PeriodicTask(TICK_NANOS / 1_000_000, this::onTick);
  private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
  private volatile ClusterImage cluster = ClusterImage.EMPTY;
  private volatile List<ClockStatus.Skew> skews = List.of();
  private boolean polling;
  private boolean votersAbstain;
  private long nextRoundMs = Long.MIN_VALUE;
  private boolean warned;
  private boolean unconfirmed;
  private boolean closed;

  public ClockCheck(
      VerifiedWorld world, int nodeId, boolean isBroker, QuorumNode quorum, ClusterPeers peers) {
    this.nodeId = nodeId;
    this.isBroker = isBroker;
    this.clock = world.clock();
    this.quorum = quorum;
    this.loop = world.loops().getLast();
    this.controllers = new ClockProbe(peers.controllers(), loop, clock);
    this.brokers = new ClockProbe(peers.brokers(), loop, clock);
    if (!isBroker) {
      // Brokers need time to connect.
      clock.veto();
    }
  }

  /// Adds this machine's time to the responses of a listener. Clients must retry a commit that
  /// could get too early a time, because it would expire too early.
  public ApiTable serve(ApiTable table) {
    return ClockTag.serve(table, clock, this::onPeerTime)
        .intercept(
            Interceptor.CLOCK_CHECK,
            regular ->
                (request, body, out) -> {
                  if (clock.mayBeBehind()) {
                    out.fail(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
                  } else {
                    regular.handle(request, body, out);
                  }
                });
  }

  /// A dedicated controller cannot connect to brokers, so it uses the time in their requests. Those
  /// may be unauthenticated, so they can pause expiry but never set the time.
  private void onPeerTime(long timeMs) {
    if (!isBroker && !ClockVote.agree(timeMs, clock.machineMs())) {
      clock.veto();
    }
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    cluster = image.cluster();
    if (ticks.start(loop)) {
      ticks.runSoon();
      loop.schedule(TICK_NANOS, () -> firstRound.complete(null));
    }
  }

  /// A broker waits for this before it leads partitions and writes timestamps.
  public void afterFirstRound(Runnable step) {
    firstRound.thenRun(step);
  }

  public ClockStatus status() {
    long jumpMs = clock.jumpMs();
    boolean starting =
        clock.uptimeMs() < VerifiedClock.VETO_MS + INTERVAL_MS && skews.isEmpty() && jumpMs == 0;
    return new ClockStatus(clock.expiryMs() == Clock.UNVERIFIED && !starting, jumpMs, skews);
  }

  public void close() {
    loop.execute(() -> {
      closed = true;
      controllers.retain(List.of());
      brokers.retain(List.of());
    });
  }

  private void onTick() {
    if (closed) {
      ticks.stop();
      return;
    }
    boolean inDoubt = clock.expiryMs() == Clock.UNVERIFIED || !skews.isEmpty();
    if (!polling && (inDoubt || clock.monotonicMs() >= nextRoundMs)) {
      polling = true;
      nextRoundMs = clock.monotonicMs() + INTERVAL_MS;
      new Round().begin();
    }
  }

  private void logChange(ClockVote vote) {
    ClockStatus status = status();
    if (status.expiryPaused() && !warned) {
      LOG.warn("Expiry by age and compaction are paused: {}", status.reason(nodeId));
    } else if (!status.expiryPaused() && warned) {
      LOG.info("The clock is verified again: expiry by age and compaction resume");
    }
    warned = status.expiryPaused();
    boolean fallsBack = !vote.confirms() && clock.expiryMs() != Clock.UNVERIFIED;
    if (fallsBack && !unconfirmed) {
      LOG.warn("Too few voters confirm the clock. Expiry by age continues unless the clock jumps");
    }
    unconfirmed = fallsBack;
  }

  /// A broker with only bootstrap servers knows no voter of a static quorum but the leader. An
  /// unknown leader counts as an unreachable voter.
  private Set<Integer> knownVoters() {
    Set<Integer> voters = quorum.raft().voterIds();
    return voters.isEmpty()
        ? Set.of(quorum.raft().client().leaderAndEpoch().leaderId().orElse(-1))
        : new TreeSet<>(voters);
  }

  private final class Round {
    private final Set<Integer> voters = knownVoters();
    private final Set<Integer> unsupported = new TreeSet<>();

    /// The nodes that count, whether or not they respond.
    private final Set<Integer> members = new TreeSet<>(voters);

    private final SortedMap<Integer, Long> origins = new TreeMap<>();
    private int outstanding;

    void begin() {
      List<Node> otherVoters =
          voters.stream()
              .filter(id -> id != nodeId)
              .map(quorum.controllers()::locate)
              .filter(Objects::nonNull)
              .toList();
      List<BrokerRegistration> extra = extraBrokers();
      List<Node> serving =
          extra.stream()
              .filter(broker -> !broker.fenced())
              .flatMap(broker -> broker.node(brokers.listener()).stream())
              .toList();
      members.add(nodeId);
      extra.forEach(broker -> members.add(broker.id()));
      controllers.retain(otherVoters);
      brokers.retain(serving);

      outstanding = 1 + otherVoters.size() + serving.size();
      onReading(nodeId, new Reading.Origin(clock.machineOrigin()));
      otherVoters.forEach(node -> read(controllers, node));
      serving.forEach(node -> read(brokers, node));
    }

    private List<BrokerRegistration> extraBrokers() {
      return cluster.brokers().values().stream()
          .filter(broker -> broker.id() != nodeId && !voters.contains(broker.id()))
          .sorted(
              Comparator.comparing(BrokerRegistration::fenced)
                  .thenComparing(BrokerRegistration::id))
          .limit(isBroker && (votersAbstain || voters.size() < ENOUGH_VOTERS) ? EXTRA_BROKERS : 0)
          .toList();
    }

    private void read(ClockProbe probe, Node node) {
      boolean leads = quorum.raft().client().leaderAndEpoch().isLeader(node.id());
      probe.read(node, leads, reading -> onReading(node.id(), reading));
    }

    private void onReading(int node, Reading reading) {
      if (closed) {
        return;
      }
      switch (reading) {
        case Reading.Origin(long ms) -> origins.put(node, ms);
        case Reading.Unsupported _ -> {
          unsupported.add(node);
          members.remove(node);
        }
        case Reading.Failed _ -> {}
      }
      if (--outstanding == 0) {
        finish();
        return;
      }
      // An unresponsive node does not delay a result that it cannot change.
      ClockVote vote = vote(voters);
      if (vote.quorum().stream().anyMatch(origin -> vote.isMajority(origin, members))) {
        publish(vote);
      }
    }

    private void finish() {
      boolean expected = votersAbstain;
      votersAbstain = voters.stream().anyMatch(unsupported::contains);
      if (votersAbstain && !expected) {
        // This time with brokers.
        new Round().begin();
        return;
      }
      polling = false;
      ClockVote vote = vote(ClockVote.counted(voters, origins.keySet(), unsupported));
      publish(vote);
      skews = vote.skews();
      logChange(vote);
    }

    private ClockVote vote(Set<Integer> counted) {
      return new ClockVote(nodeId, new TreeMap<>(origins), counted, members.size() > 1);
    }

    private void publish(ClockVote vote) {
      clock.onVote(vote);
      firstRound.complete(null);
    }
  }
}
