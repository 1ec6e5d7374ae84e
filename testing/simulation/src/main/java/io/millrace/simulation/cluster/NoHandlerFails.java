package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;

/// Whatever comes in, no request fails by a fault of the node.
public final class NoHandlerFails {

  private NoHandlerFails() {}

  /// Looks between two steps.
  public static void check(List<SimulatedNode> nodes) {
    for (SimulatedNode node : nodes) {
      NodeAssembly assembly = node.assembly();
      long faults = assembly == null ? 0 : assembly.requestPath().counters().handlerFaults();
      if (faults > 0) {
        throw new InvariantBroken(
            NoHandlerFails.class, faults + " requests failed by a fault of " + node.name());
      }
    }
  }
}
