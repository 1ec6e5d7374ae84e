package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// No request fails with an internal error, except on a node whose disk is failing or corrupt.
public final class NoHandlerFails {
  private record Excused(NodeAssembly process, long faults) {}

  private final Map<String, Excused> excused = new HashMap<>();

  /// For a cluster with sound disks.
  public static void check(List<SimulatedNode> nodes) {
    new NoHandlerFails().look(nodes, _ -> false);
  }

  /// Looks between two steps.
  public void look(List<SimulatedNode> nodes, Predicate<SimulatedNode> hasBadDisk) {
    for (SimulatedNode node : nodes) {
      if (node.assembly() instanceof NodeAssembly process) {
        long faults = process.requestPath().counters().handlerFaults();
        Excused now = new Excused(process, faults);
        if (faults > 0 && !now.equals(excused.put(node.name(), now)) && !hasBadDisk.test(node)) {
          throw new InvariantBroken(
              NoHandlerFails.class, faults + " requests failed by a fault of " + node.name());
        }
      }
    }
  }
}
