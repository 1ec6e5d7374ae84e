package io.millrace.simulation.scene;

import static io.millrace.simulation.link.LinkedClusters.MS;
import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.list;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.Crash;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// A broker fails before or during a restore.
public final class InterruptedUndoScenes {
  private static final String STAGED = "/copy-0.";

  private InterruptedUndoScenes() {}

  public static void aTopicReturnsWithItsOffsetsWhicheverBrokerIsStopped() {
    for (int id = 1; id <= 3; id++) {
      var c = withGroup();
      c.delete("orders");
      c.stop(id);
      c.reconnect();

      c.restore("orders", null);

      c.startStoppedNodes();
      assertThat(offsets(c)).as("without broker %d", id).containsExactly(7L);
    }
  }

  public static void aGroupReturnsWhicheverBrokerIsKilledAndItsEntryDoesNot() {
    var c = withGroup();
    for (int id = 1; id <= 3; id++) {
      deleteGroup(c);
      c.node(id).kill();
      c.run(12);
      c.reconnect();

      c.restore("billing", null);

      c.startStoppedNodes();
      c.run(2);
      assertThat(offsets(c)).as("without broker %d", id).containsExactly(7L);
      assertThat(c.causes()).isEmpty();
    }
  }

  public static void aPurgeErasesSavedOffsetsOnABrokerThatReturns() {
    var c = withGroup();
    deleteGroup(c);
    assertThat(savedOffsets(c)).hasSize(3);
    c.stop(2);
    c.reconnect();

    c.purge("billing", "unknown");

    assertThat(savedOffsets(c)).allMatch(it -> it.startsWith("2:"));
    c.startStoppedNodes();
    c.run(2);
    assertThat(savedOffsets(c)).isEmpty();
  }

  public static void aBrokerThatWasDownGetsItsCopyOfSavedOffsets() {
    var c = withGroup();
    c.stop(2);
    c.reconnect();
    deleteGroup(c);

    c.startStoppedNodes();
    c.run(2);

    assertThat(savedOffsets(c)).hasSize(3);
    assertThat(list(c.site).onlyCopies()).isEmpty();
  }

  private static TrashCluster withGroup() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(10);
    c.admin.commit("billing", ORDERS, 7);
    return c;
  }

  private static void deleteGroup(TrashCluster c) {
    c.clusters.await(
        "the coordinator", () -> catchThrowable(() -> c.admin.deleteGroup("billing")) == null);
  }

  private static List<String> savedOffsets(TrashCluster c) {
    return c.search("billing").stream()
        .filter(it -> it.contains(".millrace_trash_offsets"))
        .toList();
  }

  private static List<Long> offsets(TrashCluster c) {
    return c.site.read(RecoveryOperations.BACKUP, new NoParameters()).contents().offsets().stream()
        .map(BackupItem.Offset::offset)
        .toList();
  }

  public static void aRestoreIsRefusedIfAPlannedGroupWouldLackItsOffsets() {
    var c =
        new TrashCluster(
            3,
            Map.of("offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1"),
            Map.of());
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
    assertThat(offsets(c)).containsExactly(7L);
  }

  /// Broker 3 has lost its copy, so the restore also adds replicas.
  public static void aRepeatedRestoreAddsTheReplicasAndDiscardsTheEntry() {
    var c = withGroup();
    List<String> records = read(c.site, ORDERS);
    c.delete("orders");
    deleteCopies(c.node(3));
    when(c, () -> exists(c, "orders"), () -> c.site.cluster.nodes().forEach(SimulatedNode::kill));
    assertThatThrownBy(() -> c.restore("orders", null));
    c.startStoppedNodes();

    c.restore("orders", null);

    c.run(5);
    c.expect(ORDERS, records);
    assertThat(c.site.cluster.image().topics().getTopic("orders").partitions().values())
        .allMatch(it -> it.isr.length == 3);
    assertThat(offsets(c)).containsExactly(7L);
    assertThat(c.causes()).isEmpty();
    assertThat(TableRegistry.PENDING_RESTORES.isEmpty(c.site.cluster.image())).isTrue();
  }

  public static void aRestoreContinuesAfterAKillAtAnyStep() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(6);
    c.admin.commit("billing", ORDERS, 5);
    c.admin.setShareStart("queue", ORDERS, 4);
    List<String> records = read(c.site, ORDERS);
    int continued = 0;
    boolean interrupted = true;
    for (int operations = 1; interrupted; operations += 13) {
      c.delete("orders");
      c.disk().faults().crashAfter(operations, Crash.KILL);
      var request = new TrashOperations.Restore("orders", null, null, List.of(), List.of());
      interrupted = catchThrowable(() -> c.site.apply(TrashOperations.RESTORE, request)) != null;
      c.disk().faults().calm();
      c.killAndRestart();
      if (!c.causes().isEmpty()) {
        continued += exists(c, "orders") ? 1 : 0;
        c.restore("orders", null);
      }

      c.expect(ORDERS, records);
      assertThat(c.admin.committed("billing")).as("after %d", operations).isEqualTo(5);
      assertThat(c.admin.shareStart("queue")).as("after %d", operations).isEqualTo(4);
      assertThat(c.causes()).as("after %d", operations).doesNotContain("topic_deletion");
    }
    assertThat(continued).isPositive();
  }

  public static void aContinuedRestoreKeepsAnEntryThatHasGrown() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(6);
    c.admin.deleteRecords(ORDERS, 3).maybeThrow();
    when(c, () -> exists(c, "copy"), c.node(1)::kill);
    assertThatThrownBy(() -> c.restore("orders", "copy"));
    c.startStoppedNodes();
    c.write(4);
    c.admin.deleteRecords(ORDERS, 8).maybeThrow();

    c.restore("orders", "copy");

    assertThat(read(c.site, COPY)).hasSize(6);
    assertThat(c.causes()).containsExactly("trim");
    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("--as NAME");
  }

  public static void theCopiesOfAnInterruptedRestoreYieldToAFullDisk() {
    var c = new TrashCluster(1, QUICK, Map.of());
    interruptRestore(c);

    c.disk().faults().leaveFree(64 << 20);
    c.run(3);

    assertThat(c.files(STAGED)).isEmpty();
  }

  /// The other voters pause, which delays the creation of the topic.
  public static void aFullDiskSparesTheCopiesOfARunningRestore() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(10);
    List<String> records = read(c.site, ORDERS);
    c.delete("orders");

    when(
        c,
        () -> c.files("/copy-1.").stream().anyMatch(it -> it.toString().endsWith(".log")),
        () -> {
          c.disk().faults().leaveFree(192 << 20);
          List.of(2, 3).forEach(id -> c.node(id).machine().pause(1_300 * MS));
        });

    c.restore("orders", "copy");

    c.expect(COPY, records);
    assertThat(c.causes()).isEmpty();
    assertThat(list(c.site).evictions())
        .isNotEmpty()
        .allMatch(it -> it.partition().topic().equals("orders"));
  }

  private static boolean exists(TrashCluster c, String topic) {
    return c.site.cluster.image().topics().getTopic(topic) != null;
  }

  private static void deleteCopies(SimulatedNode node) {
    VirtualDisk disk = node.machine().disk();
    try {
      for (Path file : disk.filesBelow(Path.of("/"))) {
        if (file.endsWith("trash-note")) {
          disk.deleteTree(file.getParent());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
    when(
        c,
        () -> c.files(STAGED).stream().anyMatch(it -> it.toString().endsWith(".log")),
        c.node(1)::kill);
    assertThatThrownBy(() -> c.restore("orders", "copy"));
    c.startStoppedNodes();
    assertThat(c.files(STAGED)).anyMatch(it -> it.toString().endsWith(".log"));
    return records;
  }

  private static void when(TrashCluster c, BooleanSupplier condition, Runnable action) {
    if (condition.getAsBoolean()) {
      action.run();
    } else {
      c.clusters.world.after(MS / 10, () -> when(c, condition, action));
    }
  }
}
