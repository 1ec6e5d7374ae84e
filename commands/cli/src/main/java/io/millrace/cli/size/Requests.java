package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.metadata.balance.ReplicaPeers;

/// The requests that a workload causes. More clients and more nodes make each request smaller.
///
/// Where the number of clients is unknown, each produce request is assumed to be fetched alone.
///
/// @param replicas online replicas per partition, on average
/// @param nodes online nodes
record Requests(Workload workload, long partitions, double replicas, double nodes) {
  /// The least time between two fetches of one connection.
  private static final double ROUND_TRIP_SECONDS = 0.0005;

  CpuLoad cpuLoad() {
    return new CpuLoad(
        workload.bytesPerSecond() / 1e9,
        producePerSecond(),
        batchesPerRequest(),
        replicas,
        workload.readers,
        workload.tls,
        followerFetchesPerSecond(),
        consumerFetchesPerSecond());
  }

  /// A producer's request has its first message, and those for the same leader during its linger.
  double messagesPerRequest() {
    double perBatch = Math.max(1, workload.batchBytes / workload.messageBytes);
    if (workload.producers == null) {
      return perBatch;
    }
    double perConnection = workload.messagesPerSecond / workload.producers / leaders();
    return Math.min(
        1 + perConnection * workload.lingerMs / 1_000, perBatch * partitionsPerLeader());
  }

  private double batchesPerRequest() {
    if (workload.producers == null) {
      return Math.min(messagesPerRequest(), workload.partitionsPerRequest);
    }
    // The expected number of different partitions among the messages.
    double choices = partitionsPerLeader();
    return choices * (1 - Math.pow(1 - 1 / choices, messagesPerRequest()));
  }

  private double producePerSecond() {
    return workload.messagesPerSecond / messagesPerRequest();
  }

  private double followerFetchesPerSecond() {
    double appends = producePerSecond() * (replicas - 1);
    return workload.producers == null || replicas <= 1
        ? appends
        : fetches(appends, nodes * Math.clamp(nodes - 1, 1, ReplicaPeers.MAX));
  }

  private double consumerFetchesPerSecond() {
    if (workload.consumers == null || workload.readers == 0) {
      return producePerSecond() * workload.readers;
    }
    double members = workload.membersPerGroup();
    double appends = producePerSecond() * Math.min(batchesPerRequest(), members) * workload.readers;
    return fetches(appends, members * workload.readers * Math.min(nodes, partitions / members));
  }

  /// Each connection has one fetch at a time. It returns the appends of one round trip, and waits
  /// for the next append if there were none. Appends arrive at random.
  private static double fetches(double appendsPerSecond, double connections) {
    double perRoundTrip = appendsPerSecond / connections * ROUND_TRIP_SECONDS;
    return appendsPerSecond / (perRoundTrip + Math.exp(-perRoundTrip));
  }

  private double leaders() {
    return Math.min(nodes, partitions);
  }

  private double partitionsPerLeader() {
    return partitions / leaders();
  }
}
