package io.millrace.simulation.generator;

import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.Collection;
import java.util.List;

/// Draws one long fault in one cluster, with other faults during it and after it.
///
/// The store changes while a backup ages or a node is cut off. Faults at independent times seldom
/// leave room for that, and for a second recovery that depends on the first.
record NestedFaults(StepGenerator steps, Choices random, String cluster, int nodes) {
  /// A restore takes about this much longer than its step says.
  private static final int RESTORE_MS = 3_000;

  /// Whether one of these faults makes leaders rebuild the catalog from the store.
  static boolean outdateCatalog(Collection<FaultKind> kinds) {
    return kinds.contains(FaultKind.RESTORE_CLUSTER) || kinds.contains(FaultKind.LOST_CATALOG);
  }

  void generate(List<FaultKind> kinds, int durationMs) {
    boolean restores = kinds.contains(FaultKind.RESTORE_CLUSTER);
    List<FaultKind> lasting = kinds.stream().filter(it -> it != FaultKind.LOST_CATALOG).toList();
    int fromMs = random.between(durationMs / 10, durationMs / 4);
    int forMs = random.between(durationMs / 6, durationMs / (restores ? 3 : 2));
    List<FaultKind> outer =
        restores
            ? List.of(FaultKind.RESTORE_CLUSTER)
            : random.shuffled(lasting).stream().limit(1).toList();
    add(outer, fromMs, forMs);

    // The end of a fault of the same kind could end the long one.
    // No incident begins after a lost disk, or during another incident.
    List<FaultKind> inner =
        kinds.stream()
            .filter(it -> !outer.contains(it) && !it.isIncident() && it != FaultKind.DISK_LOSS)
            .toList();
    for (int count = restores ? random.between(0, 2) : random.between(2, 5); count > 0; count--) {
      add(inner, fromMs + random.between(forMs / 4, forMs), random.between(100, 2_000));
    }

    // A second restore often undoes the damage of the first.
    List<FaultKind> later =
        random.oneIn(3) ? kinds : kinds.stream().filter(it -> !it.destroysCluster()).toList();
    int endMs = Math.min(fromMs + forMs + (restores ? RESTORE_MS : 0), durationMs);
    for (int count = random.between(0, 3); count > 0; count--) {
      add(later, random.between(endMs, durationMs), random.between(100, 3_000));
    }
  }

  private void add(List<FaultKind> kinds, int atMs, int forMs) {
    if (!kinds.isEmpty()) {
      FaultKind kind = random.of(kinds);
      steps.add(
          atMs,
          StepGenerator.isGlobal(kind) ? Topology.ORIGIN : cluster,
          Words.of(kind),
          steps.faultOptions(forMs, random.between(1, nodes), random));
    }
  }
}
