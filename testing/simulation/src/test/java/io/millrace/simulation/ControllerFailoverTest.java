package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.raft.QuorumStateFile;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskFaults;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// From the kill of the active controller until all other nodes know that its broker is fenced.
@ExtendWith(InRunLoader.class)
class ControllerFailoverTest {
  private static final Path LOG = SimulatedNode.METADATA_DIRECTORY.resolve("__cluster_metadata-0");
  private static final int KILLS = 5;
  private static final long MS = 1_000_000;

  /// Each of two voters stores its vote and the leader, with two syncs each. Both sync the first
  /// record of the epoch and the fencing, and perhaps one record that was in flight.
  private static final int MAX_SYNCS = 14;

  @Test
  void aFailoverWaitsForItsSyncsAndForNoTimeout() {
    SteadyCluster stage = new SteadyCluster(2, 3, Map.of()).start();
    stage.makeTopic(6);
    List<Path> synced = new ArrayList<>();
    for (int kill = 0; kill < KILLS; kill++) {
      stage.cluster.nodes().forEach(node -> watchSyncs(node, synced));
      // At different phases of the no-op records.
      stage.world.runFor(2 * SECOND + kill * 107 * MS);
      SimulatedNode active =
          stage.cluster.nodes().stream().filter(this::isActive).findFirst().orElseThrow();
      long start = stage.world.nanos();
      synced.clear();

      active.kill();
      stage.world.runUntil(() -> isFencedForAll(stage, active), 10 * SECOND);

      assertThat((stage.world.nanos() - start) / MS).as("ms until it is fenced").isLessThan(100);
      assertThat(synced).isNotEmpty().hasSizeLessThanOrEqualTo(MAX_SYNCS);
      active.start();
      stage.await("all are whole", stage.cluster::isWhole);
    }
  }

  private static void watchSyncs(SimulatedNode node, List<Path> synced) {
    node.machine().disk().faults().syncNanos(2 * MS);
    node.machine()
        .disk()
        .witness((kind, path, _) -> {
          if (kind == DiskFaults.Operation.SYNC && path.startsWith(LOG)) {
            synced.add(path);
          }
        });
  }

  private boolean isActive(SimulatedNode node) {
    byte[] state = node.machine().disk().peek(LOG.resolve(QuorumStateFile.NAME));
    return new String(state, StandardCharsets.UTF_8).contains("\"leaderId\":" + node.id());
  }

  private static boolean isFencedForAll(SteadyCluster stage, SimulatedNode dead) {
    return stage.cluster.nodes().stream()
        .filter(node -> node.id() != dead.id())
        .allMatch(node -> node.assembly().image().cluster().broker(dead.id()).fenced());
  }
}
