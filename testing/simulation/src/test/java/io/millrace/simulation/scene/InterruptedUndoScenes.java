package io.millrace.simulation.scene;

import static io.millrace.simulation.link.LinkedClusters.MS;
import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.list;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;

/// A broker fails after the plan of a restore.
public final class InterruptedUndoScenes {
  private static final String STAGED = "/copy-0.";

  private InterruptedUndoScenes() {}

  public static void aRestoreIsRefusedIfAPlannedGroupWouldLackItsOffsets() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(10);
    c.admin.commit("billing", ORDERS, 7);
    c.delete("orders");
    var reviewed = new TrashOperations.Restore("orders", null, null, List.of(), List.of(), 1);
    SimulatedNode coordinator =
        c.site.cluster.nodes().stream()
            .filter(it -> list(c.site).onlyCopies().containsKey(it.id()))
            .findFirst()
            .orElseThrow();
    c.stop(coordinator.id());
    c.reconnect();

    assertThatThrownBy(() -> c.site.apply(TrashOperations.RESTORE, reviewed))
        .hasMessageContaining("nothing was restored");

    c.startStoppedNodes();
    c.site.apply(TrashOperations.RESTORE, reviewed);
    c.run(1);
    assertThat(c.site.read(RecoveryOperations.BACKUP, new NoParameters()).contents().offsets())
        .extracting(BackupItem.Offset::offset)
        .containsExactly(7L);
  }

  public static void aPurgeErasesTheCopiesOfAnInterruptedRestore() {
    var c = new TrashCluster(1, QUICK, Map.of());
    interruptRestore(c);

    c.purge("orders");
    c.run(5);

    assertThat(c.files(STAGED)).isEmpty();
  }

  public static void aRepeatedRestoreDeletesTheCopiesOfAnInterruptedOne() {
    var c = new TrashCluster(1, QUICK, Map.of());
    List<String> records = interruptRestore(c);

    c.restore("orders", "copy");
    c.run(5);

    c.expect(COPY, records);
    assertThat(c.files(STAGED)).isEmpty();
  }

  /// @return the records of the deleted topic
  private static List<String> interruptRestore(TrashCluster c) {
    c.write(10);
    List<String> records = read(c.site, ORDERS);
    c.delete("orders");
    killOnceStaged(c);
    assertThatThrownBy(() -> c.restore("orders", "copy"));
    c.startStoppedNodes();
    assertThat(c.files(STAGED)).anyMatch(it -> it.toString().endsWith(".log"));
    return records;
  }

  private static void killOnceStaged(TrashCluster c) {
    if (c.files(STAGED).stream().anyMatch(it -> it.toString().endsWith(".log"))) {
      c.node(1).kill();
    } else {
      c.clusters.world.after(MS, () -> killOnceStaged(c));
    }
  }
}
