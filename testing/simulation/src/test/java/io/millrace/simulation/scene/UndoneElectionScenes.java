package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A restore of all disks undoes an unclean election, after which the new leader has uploaded a
/// segment with records from both sides of the divergence.
public final class UndoneElectionScenes {
  private final TrashCluster c;
  private final long nowMs;

  private UndoneElectionScenes(String deleteDelayMs) {
    c =
        TierRecoveryScenes.tiered(
            Map.of("local.retention.bytes", "1", "file.delete.delay.ms", deleteDelayMs));
    nowMs = c.clusters.world.clock().wallMs();
    SimulatedNode first = c.site.cluster.addBroker();
    SimulatedNode second = c.site.cluster.addBroker();
    c.clusters.start();
    c.place(ORDERS, first.id(), second.id());
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == first);
    write("common", 0);
    second.stop();
    c.run(3);
    uploadSegment("original");

    Map<SimulatedNode, DiskSnapshot> snapshots = new LinkedHashMap<>();
    c.site.cluster.nodes().forEach(node -> snapshots.put(node, node.machine().disk().snapshot()));
    first.stop();
    c.run(3);
    c.admin.set("orders", "unclean.leader.election.enable", "true").maybeThrow();
    second.start();

    c.clusters.await("the election", () -> c.site.leader(ORDERS) == second);
    c.reconnect();
    uploadSegment("undone");
    first.start();
    c.clusters.await("all replicas are in sync", c.site.cluster::isWhole);
    c.run(5);

    snapshots.forEach((node, snapshot) -> {
      node.powerOff();
      node.machine().disk().restore(snapshot, Path.of("/"));
      node.onRollback();
    });
    start(c);
  }

  public static void theRecordsBelowTheDivergenceAreServedAndTheOthersReported() {
    TrashCluster c = new UndoneElectionScenes("100").c;
    expectOnlyCommon(c);

    c.site.leader(ORDERS).kill();
    start(c);
    expectOnlyCommon(c);
  }

  public static void anOriginalSegmentThatStillExistsIsServedWhole() {
    TrashCluster c = new UndoneElectionScenes("3600000").c;
    assertThat(c.site.values(ORDERS)).containsExactly("common", "original", "next");
    assertThat(c.problems().toString()).doesNotContain("remote_unreadable");
  }

  private static void start(TrashCluster c) {
    c.clusters.start();
    c.run(15);
    c.reconnect();
  }

  private static void expectOnlyCommon(TrashCluster c) {
    c.clusters.await("a read", () -> !valuesAt(c, 0).isEmpty());
    assertThat(valuesAt(c, 0)).containsExactly("common");
    assertThat(valuesAt(c, 1)).isEmpty();
    assertThat(c.problems().toString()).contains("remote_unreadable", "offsets 1 to 1");
  }

  private static List<String> valuesAt(TrashCluster c, long offset) {
    return c.site.fetch(ORDERS, offset, IsolationLevel.READ_COMMITTED).committedRecords().stream()
        .map(it -> Utils.utf8(it.value()))
        .toList();
  }

  /// The value joins the segment of the common record, which then leaves the disk.
  private void uploadSegment(String value) {
    write(value, 0);
    write("next", 2_000);
    c.clusters.await(
        "the upload", () -> c.site.leaderReplica(ORDERS).hosted().log().localStartOffset() == 2);
    c.run(3);
  }

  private void write(String value, long laterMs) {
    var record = new SimpleRecord(nowMs + laterMs, Utils.utf8(value));
    c.site.produce(ORDERS, MemoryRecords.withRecords(Compression.NONE, record)).maybeThrow();
  }
}
