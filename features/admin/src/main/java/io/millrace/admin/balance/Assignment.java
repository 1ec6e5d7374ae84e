package io.millrace.admin.balance;

import io.millrace.admin.balance.Layout.Broker;
import io.millrace.admin.balance.Layout.Placement;
import io.millrace.admin.balance.Layout.Role;
import io.millrace.metadata.config.Rack;
import io.millrace.metadata.placement.ReplicaPeers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The planner's mutable model of a [Layout], which every planned move updates.
final class Assignment {

  /// How far below the high-water mark an emptied disk ends, and a filled one.
  static final int MARGIN_PERCENT = 5;

  /// A broker with its replicas at this point of the plan.
  static final class BrokerModel {
    final Broker node;
    final @Nullable String region;

    /// Without the pinned ones, which only count towards the totals.
    final Set<PartitionModel> partitions = new LinkedHashSet<>();

    final Map<String, Integer> topics = new HashMap<>();
    long bytes;
    int leaders;
    long leaderTraffic;
    private long initialBytes;
    private int replicas;

    BrokerModel(Broker node) {
      this.node = node;
      this.region = Rack.regionOf(node.rack());
    }

    /// What the plan adds to the disk, or takes from it.
    private long planned() {
      return bytes - initialBytes;
    }

    /// How full its disks would be; −1 where nobody knows.
    int percent() {
      return node.disk().percentWith(planned());
    }

    long freeBytes() {
      return node.disk().usableBytes() - planned();
    }

    int id() {
      return node.id();
    }

    int replicas() {
      return replicas;
    }

    int ofTopic(PartitionModel partition) {
      return topics.getOrDefault(partition.placement.partition().topic(), 0);
    }

    boolean takesReplicas() {
      return node.role() == Role.OPEN;
    }

    boolean mayLead() {
      return node.role() == Role.OPEN || node.role() == Role.CORDONED;
    }
  }

  /// One partition with the replicas that it would have.
  static final class PartitionModel {
    final Placement placement;
    final @Nullable String leaderRegion;
    final boolean tiered;
    final boolean pinned;
    final List<Integer> replicas;
    final List<String> reasons = new ArrayList<>();
    Plan.Goal goal = Plan.Goal.ASKED;

    PartitionModel(Placement placement, Layout layout) {
      this.leaderRegion = layout.leaderRegions().get(placement.partition().topic());
      this.tiered = layout.tieredTopics().contains(placement.partition().topic());
      this.pinned = layout.pinned().contains(placement.partition());
      this.placement = placement;
      this.replicas = new ArrayList<>(placement.replicas());
    }

    long bytes() {
      return placement.bytes();
    }

    long traffic() {
      return placement.bytesPerSecond();
    }

    boolean isChanged() {
      return !replicas.equals(placement.replicas());
    }

    Plan.Change toChange() {
      return new Plan.Change(
          placement.partition(), placement.replicas(), replicas, bytes(), goal, reasons);
    }
  }

  private final TreeMap<Integer, BrokerModel> brokers = new TreeMap<>();
  private final List<PartitionModel> partitions = new ArrayList<>();
  private final ReplicaPeers peers = new ReplicaPeers();
  private final int fullPercent;
  private final boolean spansRegions;

  /// @param fullPercent the high-water mark of disks
  Assignment(Layout layout, int fullPercent) {
    this.fullPercent = fullPercent;
    this.spansRegions = Rack.spanRegions(layout.brokers().stream().map(Broker::rack).toList());
    layout.brokers().forEach(broker -> brokers.put(broker.id(), new BrokerModel(broker)));
    for (Placement placement : layout.partitions()) {
      PartitionModel partition = new PartitionModel(placement, layout);
      if (!partition.pinned) {
        partitions.add(partition);
      }
      for (int id : partition.replicas) {
        addReplica(id, partition);
      }
      countLeader(partition, 1);
      peers.count(partition.replicas, 1);
    }
    brokers.values().forEach(broker -> broker.initialBytes = broker.bytes);
  }

  /// Whether the disk is above the high-water mark.
  boolean isFull(BrokerModel broker) {
    return !broker.node.disk().staysWithin(fullPercent, broker.planned());
  }

  private int lowPercent() {
    return fullPercent == 100 ? 100 : Math.max(0, fullPercent - MARGIN_PERCENT);
  }

  /// What is to leave a full disk.
  long excess(BrokerModel broker) {
    Volume disk = broker.node.disk();
    return disk.isKnown()
        ? disk.usedBytes() + broker.planned() - (long) (disk.totalBytes() / 100.0 * lowPercent())
        : 0;
  }

  /// Whether the broker may take anything at all.
  boolean hasRoom(BrokerModel broker) {
    return broker.node.disk().staysWithin(lowPercent(), broker.planned());
  }

  /// Whether the disk stays below the high-water mark, by the margin, when it takes the partition.
  boolean hasRoom(BrokerModel broker, PartitionModel partition) {
    return broker.node.disk().staysWithin(lowPercent(), broker.planned() + partition.bytes());
  }

  /// The same up to the mark itself, for what cannot stay where it is.
  boolean hasRoomUpToLimit(BrokerModel broker, PartitionModel partition) {
    return broker.node.disk().staysWithin(fullPercent, broker.planned() + partition.bytes());
  }

  /// Whether `to` may take the replica of `from`: it has none, has room, and stands in no worse
  /// rack.
  boolean fits(PartitionModel partition, BrokerModel from, BrokerModel to) {
    return !to.partitions.contains(partition)
        && hasRoom(to, partition)
        && spreadIf(partition, from.id(), to.id()).compareTo(spread(partition)) >= 0;
  }

  /// Whether moves should keep the peers of each broker few.
  boolean limitsPeers() {
    return ReplicaPeers.areLimited(brokers.size());
  }

  /// The lasting peers that `to` would gain with the replica of `from`; 0 unless [#limitsPeers].
  int newPeers(PartitionModel partition, int from, BrokerModel to) {
    int count = 0;
    for (int id : limitsPeers() ? partition.replicas : List.<Integer>of()) {
      boolean stays =
          brokers.get(id) instanceof BrokerModel broker && broker.node.role() != Role.DRAINED;
      count += id != from && stays && !peers.contains(to.id(), id) ? 1 : 0;
    }
    return count;
  }

  int commonPeers(BrokerModel one, BrokerModel other) {
    return peers.inCommon(one.id(), other.id());
  }

  /// The replicas of an open broker after the others were drained and all are even, rounded down.
  int evenShare() {
    long replicas = 0;
    int open = 0;
    for (BrokerModel broker : brokers.values()) {
      replicas += broker.node.role() == Role.DOWN ? 0 : broker.replicas();
      open += broker.takesReplicas() ? 1 : 0;
    }
    return (int) (replicas / Math.max(1, open));
  }

  /// By broker id.
  Collection<BrokerModel> brokers() {
    return brokers.values();
  }

  /// Null for a broker that is not registered.
  @Nullable BrokerModel broker(int id) {
    return brokers.get(id);
  }

  /// Those that are not pinned.
  List<PartitionModel> partitions() {
    return partitions;
  }

  /// The spread of the partition if `to` took the replica of `from`.
  Spread spreadIf(PartitionModel partition, int from, int to) {
    Set<String> racks = new LinkedHashSet<>();
    List<String> regions = new ArrayList<>();
    boolean coversLeaderRegion = partition.leaderRegion == null;
    for (int replica : partition.replicas) {
      int id = replica == from ? to : replica;
      racks.add(rack(id));
      coversLeaderRegion |= isInLeaderRegion(partition, id);
      if (spansRegions && brokers.get(id) instanceof BrokerModel broker && broker.region != null) {
        regions.add(broker.region);
      }
    }
    return Spread.of(regions, coversLeaderRegion, racks.size());
  }

  Spread spread(PartitionModel partition) {
    return spreadIf(partition, -1, -1);
  }

  boolean isFullySpread(PartitionModel partition) {
    Spread spread = spread(partition);
    return spread.coversLeaderRegion()
        && (spansRegions ? spread.regions() : spread.racks()) == partition.replicas.size();
  }

  boolean isInLeaderRegion(PartitionModel partition, int id) {
    return partition.leaderRegion != null
        && brokers.get(id) instanceof BrokerModel broker
        && partition.leaderRegion.equals(broker.region);
  }

  /// Whether `broker` may become the preferred leader. That must not leave the preferred region,
  /// and a new replica of a tiered topic would serve lagging consumers from the object store.
  boolean mayPrefer(PartitionModel partition, int broker) {
    return (!partition.tiered || partition.placement.replicas().contains(broker))
        && (isInLeaderRegion(partition, broker)
            || !isInLeaderRegion(partition, partition.replicas.getFirst()));
  }

  /// The open brokers without a replica of the partition.
  Stream<BrokerModel> targets(PartitionModel partition) {
    return brokers.values().stream()
        .filter(broker -> broker.takesReplicas() && !broker.partitions.contains(partition));
  }

  /// Ranks targets for the replica of `from`: best spread, then fewest of the topic, then fewest
  /// replicas, then fewest bytes. In a large cluster, the fewest new peers come second, among the
  /// brokers below their even share.
  Comparator<BrokerModel> targetOrder(PartitionModel partition, int from) {
    int share = limitsPeers() ? evenShare() : Integer.MAX_VALUE;
    return Comparator.comparing(
            (BrokerModel broker) -> spreadIf(partition, from, broker.id()),
            Comparator.<Spread>reverseOrder())
        .thenComparingInt(broker -> Math.max(share - 1, broker.replicas()))
        .thenComparingInt(broker -> newPeers(partition, from, broker))
        .thenComparingInt(broker -> broker.ofTopic(partition))
        .thenComparingInt(BrokerModel::replicas)
        .thenComparingLong(broker -> broker.bytes)
        .thenComparingInt(BrokerModel::id);
  }

  private String rack(int id) {
    BrokerModel broker = brokers.get(id);
    return broker == null || broker.node.rack().isEmpty() ? "#" + id : broker.node.rack();
  }

  /// Replaces the replica on `from` with one on `to`. It keeps its position, except that a repaired
  /// or tiered replica goes last: the first one is the preferred leader.
  void replace(PartitionModel partition, int from, int to, Plan.Goal goal, String reason) {
    countLeader(partition, -1);
    peers.count(partition.replicas, -1);
    int index = partition.replicas.indexOf(from);
    partition.replicas.remove(index);
    partition.replicas.add(
        partition.tiered || goal == Plan.Goal.REPAIR ? partition.replicas.size() : index, to);
    peers.count(partition.replicas, 1);
    countLeader(partition, 1);
    removeReplica(from, partition);
    addReplica(to, partition);
    because(partition, goal, reason);
  }

  /// Makes `leader`, one of the partition's replicas, the preferred one.
  void prefer(PartitionModel partition, int leader, Plan.Goal goal, String reason) {
    countLeader(partition, -1);
    int at = partition.replicas.indexOf(leader);
    partition.replicas.set(at, partition.replicas.getFirst());
    partition.replicas.set(0, leader);
    countLeader(partition, 1);
    because(partition, goal, reason);
  }

  private static void because(PartitionModel partition, Plan.Goal goal, String reason) {
    if (goal.compareTo(partition.goal) < 0) {
      partition.goal = goal;
    }
    if (!partition.reasons.contains(reason)) {
      partition.reasons.add(reason);
    }
  }

  private void addReplica(int id, PartitionModel partition) {
    BrokerModel broker = brokers.get(id);
    if (broker != null) {
      if (!partition.pinned) {
        broker.partitions.add(partition);
      }
      broker.replicas++;
      broker.bytes += partition.bytes();
      broker.topics.merge(partition.placement.partition().topic(), 1, Integer::sum);
    }
  }

  private void removeReplica(int id, PartitionModel partition) {
    BrokerModel broker = brokers.get(id);
    if (broker != null) {
      broker.partitions.remove(partition);
      broker.replicas--;
      broker.bytes -= partition.bytes();
      broker.topics.merge(partition.placement.partition().topic(), -1, Integer::sum);
    }
  }

  private void countLeader(PartitionModel partition, int by) {
    BrokerModel broker =
        partition.replicas.isEmpty() ? null : brokers.get(partition.replicas.getFirst());
    if (broker != null) {
      broker.leaders += by;
      broker.leaderTraffic += by * partition.traffic();
    }
  }

  List<Plan.Share> shares() {
    Map<Integer, Plan.Share> shares = new LinkedHashMap<>();
    brokers.forEach((id, broker) ->
        shares.put(
            id,
            new Plan.Share(
                id,
                broker.replicas(),
                broker.leaders,
                broker.bytes,
                broker.leaderTraffic,
                broker.percent())));
    return List.copyOf(shares.values());
  }
}
