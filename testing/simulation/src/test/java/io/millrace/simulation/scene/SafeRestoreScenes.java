package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.list;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A restore keeps the only copy of records, and finds any complete copy.
public final class SafeRestoreScenes {
  private SafeRestoreScenes() {}

  private static List<Risk> risks(TrashCluster c, String as, String... settings) {
    return c
        .site
        .read(
            TrashOperations.RESTORE,
            new TrashOperations.Restore("orders", null, as, List.of(settings), List.of()))
        .review()
        .risks()
        .stream()
        .filter(it -> it.kind() == Risk.Kind.LOSES_RECORDS)
        .toList();
  }

  /// Restores the entry until cleanup has acted, and again with the plan's advice.
  private static void restoreTwice(
      TrashCluster c, String as, int seconds, List<String> records, String advice) {
    assertThat(risks(c, as))
        .singleElement()
        .extracting(Risk::detail)
        .asString()
        .contains("--topic-config " + advice);
    assertThat(risks(c, as, advice)).isEmpty();
    String entry = list(c.site).entries().getFirst().id();

    c.restore(entry, as);
    c.run(seconds);
    assertThat(read(c.site, new TopicPartition(as, 0))).doesNotContain(records.getFirst());

    c.site.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore(entry, null, "copy", List.of(advice), List.of()));
    c.run(seconds);
    assertThat(read(c.site, COPY)).isEqualTo(records);
    assertThat(list(c.site).entries()).noneMatch(it -> it.id().equals(entry));
  }

  public static void recordsThatExpiredInTheTrashSurviveARestoreWithDefaultTimers() {
    var c = new TrashCluster(1, Map.of(), Map.of("retention.ms", "20000"));
    c.write(10);
    var records = read(c.site, ORDERS);
    c.delete("orders");
    assertThat(risks(c, "orders").toString()).contains("deletes restored records in about");
    c.run(20);
    assertThat(risks(c, "orders").toString()).contains("deletes restored records at once");
    restoreTwice(c, "orders", 310, records, "retention.ms=-1");
  }

  public static void trimmedRecordsThatExpiredSurviveARestore() {
    var c = new TrashCluster(3, QUICK, Map.of("retention.ms", "10000"));
    c.write(10);
    var records = read(c.site, ORDERS);
    c.admin.deleteRecords(ORDERS, 10).maybeThrow();
    c.run(12);
    restoreTwice(c, "other", 3, records, "retention.ms=-1");
  }

  public static void trimmedRecordsBeyondTheSizeLimitSurviveARestore() {
    var c = new TrashCluster(1, QUICK, Map.of("retention.bytes", "1000"));
    c.write(12);
    var records = new ArrayList<>(read(c.site, ORDERS));
    c.admin.deleteRecords(ORDERS, 12).maybeThrow();
    c.write(12);
    records.addAll(read(c.site, ORDERS));
    restoreTwice(c, "other", 3, records, "retention.bytes=-1");
  }

  public static void supersededValuesSurviveARestore() {
    var c =
        new TrashCluster(
            1, QUICK, Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "10000"));
    c.write(20);
    var records = read(c.site, ORDERS);
    c.delete("orders");
    c.run(10);
    restoreTwice(c, "orders", 5, records, "min.compaction.lag.ms=" + Long.MAX_VALUE);
  }

  public static void remoteRecordsThatExpiredSurviveARestore() {
    var c =
        new TrashCluster(
            1,
            TieredWork.SETTINGS,
            Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1",
                "retention.ms",
                "20000"));
    c.write(20);
    c.run(5);
    var records = read(c.site, ORDERS);
    c.delete("orders");
    c.run(20);
    restoreTwice(c, "orders", 5, records, "retention.ms=-1");
  }

  public static void aTieredTopicThatLosesNothingKeepsItsId() {
    var c =
        new TrashCluster(
            3,
            TieredWork.SETTINGS,
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
    c.write(20);
    c.run(5);
    var id = c.site.topicId("orders");
    c.delete("orders");
    c.powerCycle();
    c.run(5);
    c.restore("orders", null);
    assertThat(c.site.topicId("orders")).isEqualTo(id);
    assertThat(c.causes()).isEmpty();
  }

  public static void oneCompleteCopyIsEnough() {
    for (String damage : List.of("first segment", "middle segment", "last segment", "folder")) {
      var c = new TrashCluster(3, QUICK, Map.of());
      c.write(25);
      c.run(40);
      var records = read(c.site, ORDERS);
      c.delete("orders");
      damage(c.node(1), damage);
      damage(c.node(2), damage);

      c.restore("orders", null);
      c.clusters.await("all replicas are in sync", c.site.cluster::isWhole);

      for (int id = 1; id <= 3; id++) {
        c.place(ORDERS, id);
        assertThat(read(c.site, ORDERS)).as("on %d without the %s", id, damage).isEqualTo(records);
      }
    }
  }

  private static void damage(SimulatedNode node, String part) {
    VirtualDisk disk = node.machine().disk();
    List<Path> segments =
        disk.filesBelow(Path.of("/")).stream()
            .filter(it -> it.toString().matches(".*orders-0.*-stray/.*log"))
            .sorted()
            .toList();
    Path lost =
        switch (part) {
          case "first segment" -> segments.getFirst();
          case "middle segment" -> segments.get(1);
          case "last segment" -> segments.getLast();
          default -> segments.getFirst().getParent();
        };
    try {
      disk.deleteTree(lost);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void theCopiesOfBrokersThatAllMissedTheDeletionAreComplete() {
    var c = new TrashCluster(5, QUICK, Map.of());
    c.place(ORDERS, 4, 5);
    c.place(new TopicPartition("orders", 1), 4, 5);
    c.write(10);
    var records = read(c.site, ORDERS);
    c.run(1);
    c.stop(4);
    c.stop(5);
    c.delete("orders");
    c.startStoppedNodes();

    c.restore("orders", null);

    c.expect(ORDERS, records);
  }

  public static void aRestoreWorksWhileABrokerIsDown() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(10);
    var records = read(c.site, ORDERS);
    c.delete("orders");
    c.stop(1);

    c.restore("orders", null);
    c.expect(ORDERS, records);
    c.startStoppedNodes();

    assertThat(c.site.cluster.image().topics().getTopic("orders").partitions().get(0).isr)
        .hasSize(3);
  }
}
