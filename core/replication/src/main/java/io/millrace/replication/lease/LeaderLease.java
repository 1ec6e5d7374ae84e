package io.millrace.replication.lease;

import io.millrace.metadata.broker.Lease;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.lease.FencingProbe.Result;
import io.millrace.replication.lease.LeaseStatus.Facts;
import io.millrace.replication.lease.LeaseStatus.Peer;
import io.millrace.replication.region.Isolation;
import io.millrace.replication.region.RegionLinks;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// The time in which the controller cannot have replaced this broker without its knowledge: both
/// heartbeat responses and metadata keep arriving.
///
/// Without the lease, the broker probes its peers. This class gathers their responses for the
/// [LeaseStatus], and acts on it: `acks=1` writes wait, and [Isolation] disconnects clients.
///
/// Changes on the control loop. Queries may come from any thread, also under a partition's guard.
public final class LeaderLease {

  static final int TICK_MS = Isolation.TICK_MS;

  private final FetcherHost host;
  private final Clock clock;
  private final EventLoop loop;
  private final Lease session;
  private final Lease metadata;
  private final RegionLinks links;
  private final Runnable recheckAcks;
  private final FirewallCheck firewall;
  private final PeriodicTask ticks = new PeriodicTask(TICK_MS, this::tick);
  private final Map<Integer, FencingProbe> probes = new TreeMap<>();
  private List<Integer> peers = List.of();
  private long lostForMs;
  private boolean closed;
  private volatile LeaseStatus status = LeaseStatus.SAFE;
  private volatile Successors successors = Successors.NONE;

  /// @param recheckAcks runs when waiting writes may have become acknowledgeable
  public LeaderLease(
      FetcherHost host, Lease session, Lease metadata, RegionLinks links, Runnable recheckAcks) {
    this.host = host;
    this.clock = host.world().clock();
    this.loop = host.world().controlLoop();
    this.session = session;
    this.metadata = metadata;
    this.links = links;
    this.firewall = new FirewallCheck(host, loop);
    this.recheckAcks = recheckAcks;
  }

  public boolean isHeld() {
    long now = clock.nanos();
    return session.isHeld(now) && metadata.isHeld(now);
  }

  public boolean mayHaveTakenOver(int follower, long lagNanos) {
    return status.mayHaveTakenOver(follower, lagNanos);
  }

  /// Whether another broker is known to lead the partition in a later epoch.
  public boolean isReplaced(TopicPartition partition, int leaderEpoch) {
    return successors.hasReplaced(partition, leaderEpoch);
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
      firewall.onPeers(peers);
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
      firewall.onPeers(List.of());
      closeProbes();
    });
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
    boolean rejected = firewall.explains(LeaseStatus.idsWith(Result.DOWN, results));
    status = LeaseStatus.of(new Facts(lostForMs, stale, results, rejected));
    // A follower's lag reaches its limit without an event.
    boolean lagIsDue = status.quorumDown() && lostForMs % LeaseStatus.QUORUM_DOWN_MS == 0;
    if (!lost || lagIsDue || !status.equals(previous)) {
      recheckAcks.run();
    }
    links.isolation().onTick(status.state());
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
        .map(it -> new Peer(it.getKey(), links.isRemote(it.getKey()), it.getValue().result()))
        .toList();
  }

  private void onSuccessors(Successors next) {
    if (!next.equals(successors)) {
      successors = next;
      recheckAcks.run();
    }
  }

  private void closeProbes() {
    probes.values().forEach(FencingProbe::close);
    probes.clear();
    status = LeaseStatus.SAFE;
    successors = Successors.NONE;
  }
}
