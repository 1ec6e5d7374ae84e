package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuTerm;
import io.millrace.admin.text.Counts;
import io.millrace.config.BalancerSettings;
import io.millrace.toolkit.CommandFailure;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The smallest cluster that carries a workload, also while one zone is lost.
///
/// The totals give the number of nodes. A replica cannot span disks and a leader cannot span nodes,
/// so partitions are then added until the busiest disk and node are within their limits too. Both
/// make requests and syncs smaller, which can require further nodes.
record Sizing(Workload workload, Hardware hardware, boolean tiered, long nodes, long partitions) {
  private static final int MAX_NODES = 1_000_000;

  /// The object store lacks the active segment, which on average is half full.
  private static final double TIERED_TAIL_BYTES = (1 << 30) / 2.0;

  /// The busiest of a lost node's eight peers leads a fifth of its partitions.
  private static final int SOURCES = 5;

  /// @throws CommandFailure if no cluster of a plausible size suffices
  static Sizing of(Workload workload, Hardware hardware, boolean tiered) {
    var totals = new Sizing(workload, hardware, tiered, workload.replicas, workload.partitions());
    double needed = Math.max(totals.nodesFor(totals.limit()), workload.replicas);
    for (double nodes = Math.ceil(needed / hardware.zones) * hardware.zones;
        nodes <= MAX_NODES;
        nodes += hardware.zones) {
      Sizing sizing = totals.with((long) nodes, totals.partitions).withEnoughPartitions();
      if (sizing.fitsHeap()
          && sizing.nodesFor(Resource.CPU) <= nodes
          && sizing.nodesFor(Resource.DISK_WRITES) <= nodes) {
        return sizing;
      }
    }
    throw CommandFailure.usage(
        "this needs more than " + Counts.of(MAX_NODES, "node"), "check the options' units");
  }

  private Sizing with(long newNodes, long newPartitions) {
    return new Sizing(workload, hardware, tiered, newNodes, newPartitions);
  }

  /// Ends at the latest when the partitions divide evenly among the disks and nodes.
  private Sizing withEnoughPartitions() {
    Sizing sizing = this;
    while (true) {
      long needed = resources().stream().mapToLong(sizing::partitionsFor).max().orElseThrow();
      if (needed <= sizing.partitions) {
        return sizing;
      }
      sizing = with(nodes, needed);
    }
  }

  private long partitionsFor(Resource resource) {
    double load = utilization(resource) / resource.maxUtilization;
    return switch (resource) {
      case DISK_SPACE, DISK_WRITES ->
          partitionsFor(load, nodes * hardware.disks, workload.replicas);
      case NETWORK_IN -> partitionsFor(load, nodes, workload.replicas);
      // At worst the leader does all the work of its partition.
      case NETWORK_OUT, CPU ->
          Math.max(
              partitionsFor(load, nodes, 1),
              partitionsFor(
                  utilizationAfterZoneLoss(resource) / resource.maxUtilization,
                  Math.round(nodes * survivingShare()),
                  1));
      case HEAP, PRODUCER_STATE -> partitions;
    };
  }

  /// The partition count at which the busiest device can carry its present number of copies.
  ///
  /// @param load of an average disk or node, as a share of its limit
  private long partitionsFor(double load, long devices, int copies) {
    double onBusiest = Math.ceil((double) partitions * copies / devices);
    return (long) Math.ceil(onBusiest * devices * Math.min(1, load) / copies);
  }

  private boolean fitsHeap() {
    double onBusiest = Math.ceil((double) partitions * workload.replicas / nodes);
    return fits(Resource.HEAP, onBusiest * demand(1).heapBytesPerReplica())
        && fits(Resource.PRODUCER_STATE, onBusiest * demand(1).producerBytesPerReplica());
  }

  private boolean fits(Resource resource, double onOneNode) {
    return onOneNode <= hardware.capacity(resource) * resource.maxUtilization;
  }

  /// Producer state is known only from the number of producers.
  List<Resource> resources() {
    return Arrays.stream(Resource.values())
        .filter(it -> it != Resource.PRODUCER_STATE || workload.producers != null)
        .toList();
  }

  JournalLoad journal() {
    return JournalLoad.of(demand(1));
  }

  double messagesPerRequest() {
    return demand(1).requests().messagesPerRequest();
  }

  /// The resource that needs the most nodes.
  Resource limit() {
    return resources().stream().max(Comparator.comparingDouble(this::nodesFor)).orElseThrow();
  }

  double nodesFor(Resource resource) {
    double busyNodes = Math.max(busyNodes(resource, 1), busyNodes(resource, survivingShare()));
    return busyNodes / resource.maxUtilization;
  }

  double demand(Resource resource) {
    return demand(1).of(resource);
  }

  private Demand demand(double onlineShare) {
    return new Demand(
        workload,
        hardware,
        partitions,
        workload.replicas * onlineShare,
        nodes * onlineShare,
        tiered);
  }

  double utilization(Resource resource) {
    return busyNodes(resource, 1) / nodes();
  }

  /// Meaningful only if the cluster [#survivesZoneLoss].
  double utilizationAfterZoneLoss(Resource resource) {
    return busyNodes(resource, survivingShare()) / nodes();
  }

  /// Whether a majority of voters and `min.insync.replicas=2` remain.
  boolean survivesZoneLoss() {
    return hardware.zones >= 3 && workload.replicas >= 3;
  }

  double storeBytes() {
    return tiered ? workload.retainedBytes() : 0;
  }

  /// Producers write to a leader in any zone. Rack-aware consumers read in their zone if it has a
  /// replica.
  double crossZoneBytesPerSecond() {
    return crossZoneBytesPerSecond(workload.replicas);
  }

  private double crossZoneBytesPerSecond(int readableReplicas) {
    double zones = hardware.zones;
    double producers = 1 - 1 / zones;
    double followers = workload.replicas - Math.max(1, workload.replicas / zones);
    double consumers = workload.readers * Math.max(0, 1 - readableReplicas / zones);
    return workload.bytesPerSecond() * (producers + followers + consumers);
  }

  /// Consumers without `client.rack` read only from leaders.
  double crossZoneBytesPerSecondWithoutClientRack() {
    return crossZoneBytesPerSecond(1);
  }

  /// The time that the balancer copies to replace a lost node's replicas. The node's peers send
  /// them, to the other nodes of its zone, or to its replacement if there are none.
  double rebuildSeconds() {
    double replicas = (double) partitions * workload.replicas / nodes;
    double bytes = demand(Resource.DISK_SPACE) / nodes;
    double sources = Math.clamp(nodes - 1, 1, SOURCES);
    double targets =
        Math.max(1, (hardware.zones > 1 ? nodes / hardware.zones - 1 : nodes - workload.replicas));
    BalancerSettings balancer = BalancerSettings.of(Map.of());
    double slots =
        Math.min(sources * balancer.repairsPerLeader(), targets * balancer.movesPerBroker());
    // The last round of copies takes as long as a full one.
    double copies = replicas / Math.ceil(replicas / slots);
    // A copy reads one disk and writes one, and pauses for as long as its appends take.
    double perCopy =
        Math.min(
            spare(Resource.DISK_WRITES) / hardware.disks,
            1e9 / (2 * CpuTerm.GB_WRITTEN.cpuSeconds()));
    double network =
        Math.min(sources * spare(Resource.NETWORK_OUT), targets * spare(Resource.NETWORK_IN));
    double disks = Math.min(sources, targets) * spare(Resource.DISK_WRITES);
    return (tiered ? Math.min(bytes, replicas * TIERED_TAIL_BYTES) : bytes)
        / Math.min(copies * perCopy, Math.min(network, disks));
  }

  private double spare(Resource resource) {
    return hardware.capacity(resource) * (1 - utilization(resource));
  }

  private double survivingShare() {
    return survivesZoneLoss() ? 1 - 1.0 / hardware.zones : 1;
  }

  /// The cluster size at which the online nodes are fully utilized. They serve all clients; the
  /// replicas of offline nodes are not moved to them.
  private double busyNodes(Resource resource, double onlineShare) {
    return demand(onlineShare).of(resource) / hardware.capacity(resource) / onlineShare;
  }
}
