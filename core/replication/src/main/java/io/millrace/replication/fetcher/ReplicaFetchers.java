package io.millrace.replication.fetcher;

import io.millrace.replication.fetcher.FetchSessionHandler.Key;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.LeaderState;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Which fetcher fetches which followed partition: `num.replica.fetchers` for every broker that
/// leads some; others for the partitions with write caching, which must not wait for the group
/// commits of the rest; and others for the replicas that are not in sync, so that those that have
/// much to copy take their turn among themselves, and nobody's acknowledgement waits for them.
///
/// Called on the metadata loop; the fetchers live on connection loops and get messages.
public final class ReplicaFetchers {

  /// @param synced whether its partitions sync before the acknowledgement
  /// @param catchingUp whether its partitions are not in sync
  private record Lane(int broker, int index, boolean synced, boolean catchingUp) {}

  private record Assignment(Partition partition, Lane lane, int leaderEpoch) {}

  private final FetcherHost host;
  private final Map<Lane, ReplicaFetcher> fetchers = new LinkedHashMap<>();
  private final Map<Key, Assignment> assigned = new LinkedHashMap<>();

  /// What [#begin] hands over. A partition that leaves before that is gone when its turn comes.
  private final Map<ReplicaFetcher, List<FollowedPartition>> gathered = new LinkedHashMap<>();

  /// Fetchers from brokers that may lead next, for [#begin] to connect.
  private final Set<ReplicaFetcher> prepared = new LinkedHashSet<>();

  /// By the broker that was asked; read by anybody.
  private final Map<Integer, FetchMetrics> metrics = new ConcurrentHashMap<>();

  private int perPeer;
  private boolean closed;

  public ReplicaFetchers(FetcherHost host) {
    this.host = host;
    this.perPeer = host.settings().fetchersPerPeer(1);
  }

  /// Divides the node's fetcher budget among the other brokers, and closes the fetchers beyond it.
  public void onBrokerCount(int brokers) {
    int share = host.settings().fetchersPerPeer(brokers - 1);
    if (share == perPeer) {
      return;
    }
    perPeer = share;
    List.copyOf(assigned.values()).forEach(assignment -> reconsider(assignment.partition));
    begin();
    fetchers.forEach((lane, fetcher) -> {
      if (lane.index >= share) {
        fetcher.loop().execute(fetcher::close);
      }
    });
    fetchers.keySet().removeIf(lane -> lane.index >= share);
  }

  /// Any of these brokers may lead the partition next, or lead it for this broker as one in sync.
  /// They get a connection after [#begin], so that whoever begins to follow, and holds back what is
  /// committed until it fetches, waits for one round trip and not for four.
  public void prepare(Partition partition, int[] replicas) {
    if (closed) {
      return;
    }
    for (int broker : replicas) {
      if (broker != host.brokerId()) {
        prepared.add(fetchers.computeIfAbsent(lane(partition, broker, false), this::fetcher));
      }
    }
  }

  /// Follows the partition's leader, if that is another broker.
  public void onState(Partition partition, LeaderState state) {
    prepare(partition, state.replicas());
    if (state.leader() < 0 || state.leader() == host.brokerId()) {
      unfollow(partition);
      return;
    }
    follow(partition, state.leader(), state.leaderEpoch());
    if (partition.hosted().directory().isImpaired()) {
      // Whether it pauses depends on the ISR.
      restart(partition);
    }
  }

  /// The partition follows `leader` from now on; it is fetched after [#begin].
  public void follow(Partition partition, int leader, int leaderEpoch) {
    if (closed) {
      return;
    }
    FollowedPartition next = new FollowedPartition(partition, leaderEpoch);
    Lane lane = lane(partition, leader, !partition.isInSync());
    Assignment before = assigned.put(next.key, new Assignment(partition, lane, leaderEpoch));
    if (before != null) {
      if (before.lane.equals(lane) && before.leaderEpoch == leaderEpoch) {
        return;
      }
      if (!before.lane.equals(lane)) {
        leave(next.key, before);
      }
    }
    gathered
        .computeIfAbsent(fetchers.computeIfAbsent(lane, this::fetcher), _ -> new ArrayList<>())
        .add(next);
  }

  /// Lets the fetchers begin with what has gathered since the last time, together.
  public void begin() {
    gathered.forEach((fetcher, more) -> fetcher.loop().execute(() -> fetcher.addPartitions(more)));
    gathered.clear();
    prepared.forEach(fetcher -> fetcher.loop().execute(fetcher::connect));
    prepared.clear();
  }

  /// The partition follows nobody any more.
  public void unfollow(Partition partition) {
    Key key = new Key(partition.id().topicId(), partition.id().partition());
    Assignment before = assigned.remove(key);
    if (before != null) {
      leave(key, before);
    }
  }

  /// The topic's settings have changed.
  public void reconsider(Partition partition) {
    Key key = new Key(partition.id().topicId(), partition.id().partition());
    Assignment now = assigned.get(key);
    if (now != null) {
      follow(partition, now.lane.broker(), now.leaderEpoch);
    }
  }

  /// Makes the fetcher send the partition's position again, after [#begin].
  public void restart(Partition partition) {
    Assignment now = assigned.get(new Key(partition.id().topicId(), partition.id().partition()));
    if (now != null) {
      unfollow(partition);
      follow(partition, now.lane.broker(), now.leaderEpoch);
    }
  }

  private void leave(Key key, Assignment before) {
    ReplicaFetcher fetcher = fetchers.get(before.lane);
    if (fetcher != null) {
      fetcher.loop().execute(() -> fetcher.removePartition(key, before.leaderEpoch));
    }
  }

  private Lane lane(Partition partition, int leader, boolean catchingUp) {
    int index =
        Math.floorMod(31 * partition.id().topic().hashCode() + partition.id().partition(), perPeer);
    return new Lane(leader, index, partition.syncsBeforeAck(), catchingUp);
  }

  private ReplicaFetcher fetcher(Lane lane) {
    List<EventLoop> loops = host.world().loops();
    // Round robin within each kind, since the fetchers of one kind tend to be busy together.
    long sameKind =
        fetchers.keySet().stream()
            .filter(other -> other.synced == lane.synced && other.catchingUp == lane.catchingUp)
            .count();
    EventLoop loop = loops.get(Math.floorMod(sameKind + (lane.catchingUp ? 2 : 1), loops.size()));
    FetchMetrics measured = metrics.computeIfAbsent(lane.broker, _ -> new FetchMetrics());
    return new ReplicaFetcher(host, lane.broker, loop, measured, !lane.catchingUp);
  }

  /// How many fetches a broker has answered since this process started. Any thread.
  public long answered(int broker) {
    FetchMetrics known = metrics.get(broker);
    return known == null ? 0 : known.responses.sum();
  }

  /// Whether a broker has responded to a fetch within the fetch wait and one second. Any thread.
  public boolean isResponding(int broker) {
    FetchMetrics known = metrics.get(broker);
    long limitNanos = (host.settings().fetchWaitMaxMs() + 1_000L) * 1_000_000;
    return known != null
        && known.responses.sum() > 0
        && host.world().clock().nanos() - known.lastResponseNanos <= limitNanos;
  }

  /// How many followers could not append their leader's last response. Any thread.
  public int failedPartitions() {
    return metrics.values().stream().mapToInt(it -> it.failedPartitions.get()).sum();
  }

  /// The round trip to a broker; -1 if unknown. Any thread.
  public long roundTripNanos(int broker) {
    FetchMetrics known = metrics.get(broker);
    return known == null ? -1 : known.roundTripNanos;
  }

  /// No partition is fetched any more; nothing is handed over after what is under way now.
  public void close() {
    closed = true;
    assigned.clear();
    fetchers.values().forEach(fetcher -> fetcher.loop().execute(fetcher::close));
    fetchers.clear();
  }
}
