package io.millrace.replication.lease;

import io.millrace.metadata.broker.Lease;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.lease.FencingProbe.Result;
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
/// Without the lease, an `acks=1` write waits for each in-sync follower that [#mayHaveTakenOver].
/// That stops no writes if only the quorum is down. Meanwhile the broker probes the other brokers,
/// and their responses decide on its [Isolation], and tell where it [#isReplaced].
///
/// Changes on the control loop. Queries may come from any thread, also under a partition's guard.
public final class LeaderLease {

  static final int TICK_MS = Isolation.TICK_MS;

  /// Longer than any default session, so a working quorum would have fenced this broker.
  private static final long QUORUM_DOWN_MS = 10_000;

  /// The conclusions from the probes.
  ///
  /// @param down the brokers whose processes are not running
  /// @param quorumDown whether other brokers still list this one after [#QUORUM_DOWN_MS]
  private record Evidence(List<Integer> down, boolean quorumDown) {
    static final Evidence NONE = new Evidence(List.of(), false);
  }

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
  private volatile Evidence evidence = Evidence.NONE;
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

  /// Whether an in-sync follower may be the leader by now. Without a quorum, a failed follower
  /// cannot leave the ISR, and must not stop writes that Kafka would accept.
  public boolean mayHaveTakenOver(int follower, long lagNanos) {
    Evidence known = evidence;
    return !known.down().contains(follower)
        && !(known.quorumDown() && lagNanos > QUORUM_DOWN_MS * 1_000_000);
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
    if (!peers.isEmpty() && !isHeld()) {
      lostForMs += TICK_MS;
      probePeers();
    } else if (lostForMs > 0) {
      lostForMs = 0;
      closeProbes();
      links.isolation().onTick(Isolation.State.NONE);
      recheckAcks.run();
    }
  }

  private void probePeers() {
    List<Integer> fencing = peersWith(Result.FENCED);
    boolean fenced = !fencing.isEmpty();
    for (int peer : peers) {
      probes
          .computeIfAbsent(peer, _ -> new FencingProbe(host, loop, peer, this::onSuccessors))
          .onTick(fenced && peer == fencing.getFirst());
    }
    boolean quorumDown = lostForMs >= QUORUM_DOWN_MS && !peersWith(Result.LISTED).isEmpty();
    // Limited in time, because a host that has rebooted looks the same.
    boolean rejected = lostForMs < QUORUM_DOWN_MS && firewall.explains(peersWith(Result.DOWN));
    Evidence previous = evidence;
    evidence =
        fenced || rejected ? Evidence.NONE : new Evidence(peersWith(Result.DOWN), quorumDown);
    // A follower's lag reaches its limit without an event.
    if (!evidence.equals(previous) || (quorumDown && lostForMs % QUORUM_DOWN_MS == 0)) {
      recheckAcks.run();
    }
    links.isolation().onTick(isolation(fenced, rejected));
  }

  private void onSuccessors(Successors next) {
    if (!next.equals(successors)) {
      successors = next;
      recheckAcks.run();
    }
  }

  /// Stale metadata alone is no evidence: the quorum may be down for all brokers. The brokers of
  /// this region may be cut off together, so they count only if there is no other region.
  private Isolation.State isolation(boolean fenced, boolean rejected) {
    if (!metadata.isExpired(clock.nanos())) {
      return Isolation.State.NONE;
    }
    if (fenced) {
      return Isolation.State.FENCED;
    }
    boolean hasRemote = peers.stream().anyMatch(links::isRemote);
    boolean silent =
        peersWith(Result.SILENT).stream().anyMatch(id -> links.isRemote(id) == hasRemote);
    boolean listed =
        peersWith(Result.LISTED).stream().anyMatch(id -> links.isRemote(id) == hasRemote);
    return (silent || rejected) && !listed ? Isolation.State.SUSPECTED : Isolation.State.NONE;
  }

  private List<Integer> peersWith(Result result) {
    return probes.entrySet().stream()
        .filter(probe -> probe.getValue().result() == result)
        .map(Map.Entry::getKey)
        .toList();
  }

  private void closeProbes() {
    probes.values().forEach(FencingProbe::close);
    probes.clear();
    evidence = Evidence.NONE;
    successors = Successors.NONE;
  }
}
