package io.millrace.cli.size;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Prices in any one currency. There are no defaults.
final class Prices {
  private static final double SECONDS_PER_MONTH = 730 * 3_600;

  @Option(names = "--node-price", paramLabel = "N", description = "Per month, without disks.")
  @Nullable Double node;

  @Option(names = "--disk-price", paramLabel = "N", description = "Per TB and month.")
  @Nullable Double disk;

  @Option(names = "--store-price", paramLabel = "N", description = "Per TB and month.")
  @Nullable Double store;

  @Option(
      names = "--transfer-price",
      paramLabel = "N",
      description = "Per GB between zones, with rack-aware consumers.")
  @Nullable Double transfer;

  /// The monthly cost of each item that has a price, and the total if all used items have one.
  Map<String, Double> monthly(Sizing sizing) {
    double diskTb = sizing.nodes() * sizing.hardware().capacity(Resource.DISK_SPACE) / 1e12;
    Map<String, Double> costs = new LinkedHashMap<>();
    add(costs, "nodes", node, sizing.nodes());
    add(costs, "disks", disk, diskTb);
    add(costs, "store", store, sizing.storeBytes() / 1e12);
    add(costs, "transfer", transfer, sizing.crossZoneBytesPerSecond() * SECONDS_PER_MONTH / 1e9);
    if (node != null
        && disk != null
        && (store != null || sizing.storeBytes() == 0)
        && (transfer != null || sizing.crossZoneBytesPerSecond() == 0)) {
      costs.put("total", costs.values().stream().mapToDouble(Double::doubleValue).sum());
    }
    return costs;
  }

  private static void add(
      Map<String, Double> costs, String item, @Nullable Double price, double quantity) {
    if (price != null) {
      costs.put(item, price * quantity);
    }
  }
}
