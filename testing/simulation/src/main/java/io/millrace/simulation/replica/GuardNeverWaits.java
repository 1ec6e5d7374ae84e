package io.millrace.simulation.replica;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskFaults.Operation;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Nobody waits for a disk under the guard of a partition: nothing is synced, and nothing is read
/// but what a reader looks a batch up with. Clients of the partition would wait along, and with
/// them all others of the same loop.
final class GuardNeverWaits {

  private static final int LOOKUP_BYTES = 4096;

  private final Set<String> watched = new HashSet<>();
  private @Nullable InvariantBroken broken;

  /// Between two events.
  void check(SimulatedNode node) {
    if (watched.add(node.name())) {
      watch(node);
    }
    InvariantBroken found = broken;
    if (found != null) {
      throw found;
    }
  }

  /// A disk outlives the processes of its machine.
  private void watch(SimulatedNode node) {
    node.machine()
        .disk()
        .witness((kind, path, bytes) -> {
          NodeAssembly assembly = node.assembly();
          boolean waits =
              kind == Operation.SYNC || (kind == Operation.READ && bytes > LOOKUP_BYTES);
          if (waits && assembly != null) {
            for (Partition partition : assembly.hosted().partitions()) {
              if (partition.isGuarded() && broken == null) {
                // Thrown here, it would be the node's own failure.
                broken =
                    new InvariantBroken(
                        GuardNeverWaits.class,
                        partition + ": " + kind + " of " + path + " under its guard");
              }
            }
          }
        });
  }
}
