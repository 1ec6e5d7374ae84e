package io.millrace.cli.size;

/// The resources that a workload needs from all nodes together. `docs/scaling.md` derives the unit
/// costs from benchmark rows.
///
/// @param replicas online replicas per partition, on average
record Demand(Workload workload, long partitions, double replicas, boolean tiered) {
  private static final double CPU_SECONDS_PER_REQUEST = 19.7e-6;
  private static final double CPU_SECONDS_PER_GB_WRITTEN = 1.26;
  private static final double CPU_SECONDS_PER_GB_SENT = 0.37;
  private static final double CPU_SECONDS_PER_GB_OF_TLS = 2.6;
  private static final double CPU_SECONDS_PER_GB_UPLOADED = 5.6;

  /// The unit costs are those of a saturated node. Other loads took up to this many times as much.
  private static final double CPU_MARGIN = 3.3;

  /// Followers connect with the JDK's TLS provider instead of BoringSSL.
  private static final double FOLLOWER_TLS_FACTOR = 4;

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
    // At worst each batch is fetched alone. A follower's fetch costs CPU at both ends.
    double requests = workload.batchesPerSecond() * (1 + fetchers() + followers());
    double perGb = replicas * CPU_SECONDS_PER_GB_WRITTEN + fetchers() * CPU_SECONDS_PER_GB_SENT;
    double cores = CPU_MARGIN * (gbPerSecond * perGb + requests * CPU_SECONDS_PER_REQUEST);
    if (workload.tls) {
      double passes = 1 + fetchers() + followers() * FOLLOWER_TLS_FACTOR;
      cores += gbPerSecond * passes * CPU_SECONDS_PER_GB_OF_TLS;
    }
    return tiered ? cores + gbPerSecond * CPU_SECONDS_PER_GB_UPLOADED : cores;
  }

  private double followers() {
    return replicas - 1;
  }

  private double fetchers() {
    return followers() + workload.readers;
  }
}
