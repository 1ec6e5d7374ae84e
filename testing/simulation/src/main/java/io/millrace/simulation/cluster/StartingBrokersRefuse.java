package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;
import org.apache.kafka.image.MetadataImage;

/// A broker without metadata refuses connections. A client that is kept waiting does not refresh
/// its own metadata, and then sends its `acks=0` backlog to a former leader.
public final class StartingBrokersRefuse {
  private StartingBrokersRefuse() {}

  public static void look(List<SimulatedNode> nodes) {
    for (SimulatedNode node : nodes) {
      if (node.assembly() instanceof NodeAssembly assembly
          && assembly.image() instanceof MetadataImage image
          && image.isEmpty()
          && node.machine().isListening(SimulatedCluster.BROKER_PORT)) {
        throw new InvariantBroken(
            StartingBrokersRefuse.class, node + " accepts connections before it has metadata");
      }
    }
  }
}
