package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TierRecoveryScenes.restore;
import static io.millrace.simulation.scene.TierRecoveryScenes.tiered;
import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.runtime.virtual.DiskSnapshot;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A log loses a key's latest value after remote compaction has removed the earlier one.
public final class MissingKeyScenes {
  private MissingKeyScenes() {}

  public static void theTrashHasTheValueAfterEachRestore() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);

    for (int i = 0; i < 2; i++) {
      restore(c, snapshot);
      c.powerCycle();
      expectInTrash(c);
    }
  }

  public static void aRestoreKeepsSegmentsThatAwaitTheirDeletion() {
    var c = compacted("3600000");
    List<String> values = c.site.values(ORDERS);
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);

    restore(c, snapshot);
    c.run(5);

    assertThat(c.site.values(ORDERS)).isEqualTo(values);
    assertThat(health(c)).doesNotContain("keys_missing", "remote_unreadable", "store_failing");
  }

  public static void aDamagedSegmentIsSkippedOnlyWithoutATrash() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);
    c.admin.set("orders", "min.compaction.lag.ms", "3600000").maybeThrow();
    write(c, "last", "damaged");
    String last = c.objects().stream().filter(it -> it.endsWith(".log")).toList().getLast();
    c.bucket.delete(last, c.clusters.world.nanos());

    restore(c, snapshot);
    assertThat(health(c)).contains("set trash.enable=false");
    assertThat(c.causes()).isEmpty();
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(5);

    expectInTrash(c);
  }

  public static void theTrashHasTheValueAfterAnUncleanElection() {
    var c = compacted("100");
    SimulatedNode first = c.site.cluster.addBroker();
    SimulatedNode second = c.site.cluster.addBroker();
    c.clusters.start();
    c.site.send(AdminRequests.reassign("orders", 0, List.of(first.id(), second.id())));
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == first);
    c.run(40);
    second.powerOff();
    c.run(15);
    overwrite(c);
    first.powerOff();
    c.admin.set("orders", "unclean.leader.election.enable", "true").maybeThrow();
    second.start();
    c.run(20);
    c.clusters.start();
    c.run(5);

    expectInTrash(c);
  }

  private static TrashCluster compacted(String deleteDelayMs) {
    var c =
        tiered(
            Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "file.delete.delay.ms",
                deleteDelayMs,
                "trash.enable",
                "true"));
    write(c, "account", "old");
    assertThat(c.site.leaderReplica(ORDERS).hosted().log().localStartOffset()).isPositive();
    return c;
  }

  private static void overwrite(TrashCluster c) {
    write(c, "account", "new");
    assertThat(c.site.values(ORDERS)).contains("new").doesNotContain("old");
  }

  /// Two more keys close the segment.
  private static void write(TrashCluster c, String key, String value) {
    for (String suffix : List.of("", value + 1, value + 2)) {
      var record =
          new SimpleRecord(
              c.clusters.world.clock().wallMs(),
              Utils.utf8(key + suffix),
              Utils.utf8(value + suffix));
      c.site.produce(ORDERS, MemoryRecords.withRecords(Compression.NONE, record)).maybeThrow();
      c.run(3);
    }
  }

  private static void expectInTrash(TrashCluster c) {
    assertThat(c.site.values(ORDERS)).isNotEmpty().doesNotContain("old", "new");
    assertThat(health(c)).contains("keys_missing");
    List<TrashEntry> entries =
        TrashCluster.list(c.site).entries().stream()
            .filter(it -> it.cause().equals("remote_conflict"))
            .toList();
    assertThat(entries).hasSize(1);

    c.restore(entries.getFirst().id(), "copy");
    c.powerCycle();

    assertThat(c.site.values(COPY)).contains("new");
    assertThat(health(c)).doesNotContain("keys_missing", "remote_unreadable");
  }

  private static String health(TrashCluster c) {
    return c.site.read(HealthReport.OPERATION, new NoParameters()).problems().toString();
  }
}
