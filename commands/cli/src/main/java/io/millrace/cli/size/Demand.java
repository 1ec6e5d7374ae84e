package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.log.budget.ProducerBudget;

/// The resources that a workload needs from all nodes together. `docs/operate/sizing.md` derives
/// the unit costs from benchmark rows.
///
/// @param replicas online replicas per partition, on average
/// @param nodes online nodes
record Demand(
    Workload workload,
    Hardware hardware,
    long partitions,
    double replicas,
    double nodes,
    boolean tiered) {
  private static final double CPU_SECONDS_PER_GB_UPLOADED = 5.6;

  private static final double BYTES_PER_REPLICA = 6_200;

  /// In bytes, bytes per second or cores.
  double of(Resource resource) {
    return switch (resource) {
      case DISK_SPACE -> workload.localBytes(tiered) * replicas;
      case DISK_WRITES ->
          workload.bytesPerSecond() * replicas + JournalLoad.of(this).bytesPerSecond();
      case NETWORK_IN -> workload.bytesPerSecond() * replicas;
      case NETWORK_OUT -> workload.bytesPerSecond() * (fetchers() + (tiered ? 1 : 0));
      case CPU -> cores();
      case HEAP -> partitions * replicas * heapBytesPerReplica();
      case PRODUCER_STATE -> partitions * replicas * producerBytesPerReplica();
    };
  }

  private double cores() {
    CpuLoad load = requests().cpuLoad(hardware.cores);
    double transactions =
        workload.isCheckout()
            ? new Transactions(workload, partitionsPerTopic(), replicas, nodes)
                .cores(hardware.cores)
            : 0;
    return load.cores()
        + transactions
        + (tiered ? load.gbPerSecond() * CPU_SECONDS_PER_GB_UPLOADED : 0);
  }

  Requests requests() {
    return new Requests(workload, partitionsPerTopic(), replicas, nodes);
  }

  private long partitionsPerTopic() {
    return partitions / workload.topics();
  }

  double heapBytesPerReplica() {
    return BYTES_PER_REPLICA + producerBytesPerReplica();
  }

  double producerBytesPerReplica() {
    return workload.producers == null
        ? 0
        : (double) workload.producers * ProducerBudget.ENTRY_BYTES;
  }

  private double fetchers() {
    return replicas - 1 + workload.readers;
  }
}
