package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.list;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.Crash;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records that bypass or leave the trash, and interrupted restores.
public final class TrashLimitScenes {
  private TrashLimitScenes() {}

  public static void routineCleanupBypassesTheTrashOnAllReplicas() {
    for (var settings :
        List.of(
            Map.of("retention.ms", "2000"),
            Map.of("retention.bytes", "500"),
            Map.of("cleanup.policy", "compact"),
            Map.of(
                "retention.ms",
                "4000",
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1"),
            Map.of(
                "retention.bytes",
                "1200",
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1"))) {
      var c = new TrashCluster(3, TieredWork.SETTINGS, settings);
      c.write(40);
      assertThat(read(c.site, ORDERS)).doesNotContain("0=v0");
      assertThat(c.causes()).as("with %s", settings).isEmpty();
    }
  }

  public static void purgeOptOutAndExpiryEraseTheFiles() {
    Map<String, String> properties = new TreeMap<>(TieredWork.SETTINGS);
    properties.putAll(Map.of("trash.retention.ms", "20000", "log.segment.delete.delay.ms", "500"));
    for (String way : List.of("purge", "opt-out", "expiry")) {
      var c =
          new TrashCluster(
              1,
              properties,
              Map.of(
                  "remote.storage.enable",
                  "true",
                  "trash.enable",
                  Boolean.toString(!way.equals("opt-out"))));
      c.write(20);
      c.admin.deleteRecords(ORDERS, 9).maybeThrow();
      c.delete("orders");
      assertThat(c.causes()).hasSize(way.equals("opt-out") ? 0 : 2);
      if (way.equals("purge")) {
        c.purge("orders");
      }
      c.run(way.equals("expiry") ? 25 : 3);

      assertThat(c.causes()).as(way).isEmpty();
      assertThat(c.files("orders-")).as(way).isEmpty();
      assertThat(c.objects()).as(way).noneMatch(key -> key.contains("/orders/"));
    }
  }

  public static void trimsYieldTheirSpaceBeforeDeletedTopicsAndNoWriteFails() {
    var properties = new TreeMap<>(QUICK);
    // The default journal is larger than this disk.
    properties.put("log.journal.bytes", "262144");
    var c = new TrashCluster(1, properties, Map.of());
    c.disk().faults().capacity(24 << 20);
    String large = "x".repeat(500_000);
    c.write(5);
    c.delete("orders");
    c.site.createTopic("copy", 1, Map.of("segment.bytes", "1048576"));
    for (int i = 0; i < 60; i++) {
      c.site.produce(COPY, large).maybeThrow();
      c.admin.deleteRecords(COPY, -1).maybeThrow();
      c.run(1);
    }
    assertThat(list(c.site).evictions()).isNotEmpty().allMatch(it -> it.partition().equals(COPY));
    assertThat(c.site.read(HealthReport.OPERATION, new NoParameters()).problems())
        .anyMatch(it -> it.kind().equals("trash_evicted"));
    c.restore("orders", null);
    assertThat(read(c.site, ORDERS)).hasSize(5);
  }

  public static void aPurgeNeedsConsentOnceTheTopicIsProtected() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(5);
    c.admin.commit("billing", ORDERS, 3);
    c.admin.deleteGroup("billing");
    c.admin.deleteRecords(ORDERS, 2).maybeThrow();
    c.admin.set("orders", "change.consent.required", "true").maybeThrow();
    c.run(2);
    assertThatThrownBy(() -> c.purge("orders")).hasMessageContaining("--accept loses-records");
    assertThatThrownBy(() -> c.purge("billing")).hasMessageContaining("--accept loses-offsets");
  }

  public static void restoringAGroupWarnsOnlyIfItHasOffsets() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(5);
    // The groups have different coordinators.
    for (String group : List.of("a", "b", "c")) {
      var restore = new TrashOperations.Restore(group, null, null, List.of(), List.of());
      c.admin.commit(group, ORDERS, 3);
      c.clusters.await(
          "the coordinator", () -> catchThrowable(() -> c.admin.deleteGroup(group)) == null);
      c.run(2);
      assertThat(c.site.read(TrashOperations.RESTORE, restore).review().risks()).isEmpty();
      c.admin.commit(group, ORDERS, 4);
      assertThat(c.site.read(TrashOperations.RESTORE, restore).review().risks()).hasSize(1);
    }
  }

  public static void aRestoreSurvivesAPowerFailureAtAnyPoint() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(8);
    c.admin.deleteRecords(ORDERS, 2).maybeThrow();
    c.purge("orders");
    var records = read(c.site, ORDERS);
    SimulatedNode node = c.site.cluster.nodes().getFirst();
    for (int operations = 1; operations < 700; operations += 23) {
      c.delete("orders");
      c.disk().faults().crashAfter(operations, Crash.POWER);
      var _ = catchThrowable(() -> c.restore("orders", null));
      while (node.isUp()) {
        c.run(10);
      }
      c.clusters.start();
      c.run(2);
      if (c.site.cluster.image().topics().getTopic("orders") == null) {
        c.restore("orders", null);
      }
      c.expect(ORDERS, records);
    }
  }
}
