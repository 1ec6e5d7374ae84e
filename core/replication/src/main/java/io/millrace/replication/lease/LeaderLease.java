package io.millrace.replication.lease;

import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.evidence.ProcessWatch;
import io.millrace.metadata.evidence.ProcessWatch.Target;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.fetcher.FetcherHost.Address;
import io.millrace.replication.lease.FencingProbe.Result;
import io.millrace.replication.lease.LeaseStatus.Facts;
import io.millrace.replication.lease.LeaseStatus.Peer;
import io.millrace.replication.lease.LeaseStatus.State;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time in which the controller cannot have replaced this broker without its knowledge: both
/// heartbeat responses and metadata keep arriving.
///
/// Without the lease, the broker probes its peers. This class gathers their responses for the
/// [LeaseStatus], and acts on it: `acks=1` writes wait, and clients are disconnected.
///
/// Changes on the control loop. Queries may come from any thread, also under a partition's guard.
public final class LeaderLease {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.replication.region.Isolation");

  static final int TICK_MS = 250;
  private static final int WATCHED_PEERS = 2;

  @FunctionalInterface
  public interface Clients {
    /// @param stillNeeded for the disconnects that are deferred
    /// @param isolatedMs the time since the last change of the state
    void disconnect(BooleanSupplier stillNeeded, boolean fenced, long isolatedMs);
  }

  private final FetcherHost host;
  private final Clock clock;
  private final EventLoop loop;
  private final Lease session;
  private final Lease metadata;
  private final IntPredicate isRemote;
  private final Runnable recheckAcks;
  private final ProcessWatch idleConnections;
  private final PeriodicTask ticks = new PeriodicTask(TICK_MS, this::tick);
  private final Map<Integer, FencingProbe> probes = new TreeMap<>();
  private List<Integer> peers = List.of();
  private long lostForMs;
  private long inStateMs;
  private boolean closed;
  private volatile LeaseStatus status = LeaseStatus.SAFE;
  private volatile Map<TopicPartition, Integer> successorEpochs = Map.of();
  private volatile Clients clients = (_, _, _) -> {};

  /// @param isRemote whether a broker is in another region
  /// @param recheckAcks runs when waiting writes may have become acknowledgeable
  public LeaderLease(
      FetcherHost host,
      Lease session,
      Lease metadata,
      IntPredicate isRemote,
      Runnable recheckAcks) {
    this.host = host;
    this.clock = host.world().clock();
    this.loop = host.world().controlLoop();
    this.session = session;
    this.metadata = metadata;
    this.isRemote = isRemote;
    this.idleConnections = new ProcessWatch(host.world(), loop, (_, _) -> {});
    this.recheckAcks = recheckAcks;
  }

  public void disconnectClientsWith(Clients action) {
    clients = action;
  }

  public boolean isHeld() {
    long now = clock.nanos();
    return session.isHeld(now) && metadata.isHeld(now);
  }

  /// Also true if it is fenced.
  public boolean isIsolated() {
    return status.state().disconnects();
  }

  public boolean isFenced() {
    return status.state() == State.FENCED;
  }

  public boolean mayHaveTakenOver(int follower, long lagNanos) {
    return status.mayHaveTakenOver(follower, lagNanos);
  }

  /// Whether another broker is known to lead the partition in a later epoch.
  public boolean isReplaced(TopicPartition partition, int leaderEpoch) {
    Map<TopicPartition, Integer> epochs = successorEpochs;
    return !epochs.isEmpty() && epochs.getOrDefault(partition, -1) > leaderEpoch;
  }

  /// Any thread.
  public void onBrokers(ClusterImage cluster) {
    List<Integer> unfenced =
        cluster.brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .map(BrokerRegistration::id)
            .sorted()
            .toList();
    loop.execute(() -> {
      boolean mayLead = !closed && unfenced.contains(host.brokerId());
      peers = unfenced.stream().filter(id -> mayLead && id != host.brokerId()).toList();
      closeProbes();
      idleConnections.watchOnly(nextPeers());
      if (!peers.isEmpty()) {
        ticks.start(loop);
      }
    });
  }

  /// Any thread.
  public void close() {
    loop.execute(() -> {
      closed = true;
      ticks.stop();
      idleConnections.close();
      closeProbes();
    });
  }

  /// The next ids, so that each broker gets equally many idle connections.
  private List<Target> nextPeers() {
    List<Target> targets = new ArrayList<>();
    for (int id : peers) {
      if (host.addressOf(id) instanceof Address it) {
        targets.add(new Target(id, it.brokerEpoch(), it.host(), it.port()));
      }
    }
    targets.sort(Comparator.comparing(it -> it.nodeId() < host.brokerId()));
    return targets.subList(0, Math.min(WATCHED_PEERS, targets.size()));
  }

  private void tick() {
    boolean lost = !peers.isEmpty() && !isHeld();
    if (!lost && lostForMs == 0) {
      return;
    }
    LeaseStatus previous = status;
    lostForMs = lost ? lostForMs + TICK_MS : 0;
    if (lost) {
      probePeers();
    } else {
      closeProbes();
    }
    List<Peer> results = results();
    boolean stale = metadata.isExpired(clock.nanos());
    setStatus(LeaseStatus.of(new Facts(lostForMs, stale, results, seesFirewall(results))));
    // A follower's lag reaches its limit without an event.
    boolean lagIsDue = status.quorumDown() && lostForMs % LeaseStatus.QUORUM_DOWN_MS == 0;
    if (!lost || lagIsDue || !status.equals(previous)) {
      recheckAcks.run();
    }
    if (isIsolated() && inStateMs % status.disconnectIntervalMs(inStateMs) == 0) {
      clients.disconnect(this::isIsolated, isFenced(), inStateMs);
    }
    inStateMs += TICK_MS;
  }

  private void probePeers() {
    int informant = LeaseStatus.idsWith(Result.FENCED, results()).stream().findFirst().orElse(-1);
    for (int peer : peers) {
      probes
          .computeIfAbsent(peer, _ -> new FencingProbe(host, loop, peer, this::onSuccessors))
          .onTick(peer == informant);
    }
  }

  private List<Peer> results() {
    return probes.entrySet().stream()
        .map(it -> new Peer(it.getKey(), isRemote.test(it.getKey()), it.getValue().result()))
        .toList();
  }

  /// A process that ends closes its idle connections, while a firewall only reacts to packets.
  private boolean seesFirewall(List<Peer> results) {
    return LeaseStatus.idsWith(Result.DOWN, results).stream()
        .anyMatch(idleConnections::hasSeenNoClose);
  }

  private void onSuccessors(Map<TopicPartition, Integer> epochs) {
    if (!epochs.equals(successorEpochs)) {
      successorEpochs = epochs;
      recheckAcks.run();
    }
  }

  private void closeProbes() {
    probes.values().forEach(FencingProbe::close);
    probes.clear();
    setStatus(LeaseStatus.SAFE);
    successorEpochs = Map.of();
  }

  private void setStatus(LeaseStatus next) {
    if (next.state() != status.state()) {
      inStateMs = 0;
      if (next.state().disconnects()) {
        LOG.warn(
            "This broker receives no metadata and {}. It disconnects clients that can retry safely",
            next.state() == State.FENCED
                ? "has been fenced"
                : "cannot reach the rest of the cluster");
      } else if (isIsolated()) {
        LOG.info("This broker has stopped disconnecting clients");
      }
    }
    status = next;
  }
}
