package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuLoad;

/// The resources that a workload needs from all nodes together. `docs/operate/sizing.md` derives
/// the unit costs from benchmark rows.
///
/// @param replicas online replicas per partition, on average
record Demand(Workload workload, long partitions, double replicas, boolean tiered) {
  private static final double CPU_SECONDS_PER_GB_UPLOADED = 5.6;

  static final double BYTES_PER_REPLICA = 6_200;

  /// In bytes, bytes per second or cores.
  double of(Resource resource) {
    return switch (resource) {
      case DISK_SPACE -> workload.localBytes(tiered) * replicas;
      case DISK_WRITES, NETWORK_IN -> workload.bytesPerSecond() * replicas;
      case NETWORK_OUT -> workload.bytesPerSecond() * (fetchers() + (tiered ? 1 : 0));
      case CPU -> cores();
      case HEAP -> partitions * replicas * BYTES_PER_REPLICA;
    };
  }

  private double cores() {
    double gbPerSecond = workload.bytesPerSecond() / 1e9;
    double cores =
        new CpuLoad(
                gbPerSecond,
                workload.requestsPerSecond(),
                workload.batchesPerRequest(),
                replicas,
                workload.readers,
                workload.tls)
            .cores();
    return tiered ? cores + gbPerSecond * CPU_SECONDS_PER_GB_UPLOADED : cores;
  }

  private double fetchers() {
    return replicas - 1 + workload.readers;
  }
}
