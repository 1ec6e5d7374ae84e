package io.millrace.cli.size;

import io.millrace.log.budget.BudgetSettings;
import picocli.CommandLine.Option;

/// The machine type of all nodes, and their zones.
final class Hardware {
  @Option(names = "--zones", paramLabel = "N", description = "Nodes are spread evenly over them.")
  int zones = 3;

  @Option(names = "--cores", paramLabel = "N", description = "Per node.")
  double cores = 16;

  @Option(names = "--heap-gb", paramLabel = "GB", description = "Per node.")
  double heapGb = 4;

  @Option(names = "--network-gbit", paramLabel = "GBIT/S", description = "Per node and direction.")
  double networkGbit = 25;

  @Option(names = "--disks", paramLabel = "N", description = "Per node.")
  int disks = 4;

  @Option(names = "--disk-tb", paramLabel = "TB", description = "Per disk.")
  double diskTb = 7.5;

  @Option(names = "--disk-mb-per-second", paramLabel = "MB/S", description = "Sustained, per disk.")
  double diskMbPerSecond = 250;

  @Option(
      names = "--disk-sync-ms",
      paramLabel = "MS",
      description = "Of one sync; about 0.1 on server NVMe, and 2 on a cloud volume.")
  double diskSyncMs = 1;

  /// The capacity of one node, in the unit of [Demand#of].
  double capacity(Resource resource) {
    return switch (resource) {
      case DISK_SPACE -> disks * diskTb * 1e12;
      case DISK_WRITES -> disks * diskMbPerSecond * 1e6;
      case NETWORK_IN, NETWORK_OUT -> networkGbit * 1e9 / Byte.SIZE;
      case CPU -> cores;
      case HEAP -> heapGb * 1e9;
      case PRODUCER_STATE -> BudgetSettings.DEFAULTS.maxProducerBytes((long) (heapGb * 1e9));
    };
  }
}
