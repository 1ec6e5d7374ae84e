package io.millrace.cli.size;

import java.util.Arrays;
import java.util.Comparator;

/// The smallest cluster that carries a workload, also while one zone is lost.
record Sizing(Workload workload, Hardware hardware, boolean tiered) {

  long nodes() {
    double needed = Math.max(nodesFor(limit()), workload.replicas);
    return (long) Math.ceil(needed / hardware.zones) * hardware.zones;
  }

  /// The resource that needs the most nodes.
  Resource limit() {
    return Arrays.stream(Resource.values())
        .max(Comparator.comparingDouble(this::nodesFor))
        .orElseThrow();
  }

  double nodesFor(Resource resource) {
    double busyNodes = Math.max(busyNodes(resource, 1), busyNodes(resource, survivingShare()));
    return busyNodes / resource.maxUtilization;
  }

  double demand(Resource resource) {
    return new Demand(workload, workload.replicas, tiered).of(resource);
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

  /// Producers write to a leader in any zone. Consumers read in their zone if it has a replica.
  double crossZoneBytesPerSecond() {
    double zones = hardware.zones;
    double producers = 1 - 1 / zones;
    double followers = workload.replicas - Math.max(1, workload.replicas / zones);
    double consumers = workload.readers * Math.max(0, 1 - workload.replicas / zones);
    return workload.bytesPerSecond() * (producers + followers + consumers);
  }

  /// The time to copy a lost node's data with the bandwidth that the workload leaves.
  double rebuildSeconds() {
    double bytesPerSecond = Math.min(spare(Resource.DISK_WRITES), spare(Resource.NETWORK_IN));
    return demand(Resource.DISK_SPACE) / nodes() / bytesPerSecond;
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
    Demand demand = new Demand(workload, workload.replicas * onlineShare, tiered);
    return demand.of(resource) / hardware.capacity(resource) / onlineShare;
  }
}
