package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Catalog recoveries by a leader whose log is older than the manifest.
public final class TierRecoveryScenes {
  private static final TopicPartition CATALOG = new TopicPartition(Catalog.TOPIC, 0);

  private TierRecoveryScenes() {}

  public static void aDeposedLeaderKeepsItsSuccessorsManifest() {
    var c = tiered(Map.of("local.retention.bytes", "1"));
    SimulatedNode controller = c.site.leader(CATALOG);
    SimulatedNode deposed = c.site.cluster.addBroker();
    SimulatedNode successor = c.site.cluster.addBroker();
    SimulatedNode catalog = c.site.cluster.addBroker();
    c.clusters.start();
    c.site.send(AdminRequests.reassign(Catalog.TOPIC, 0, List.of(catalog.id())));
    c.site.send(AdminRequests.reassign("orders", 0, List.of(deposed.id(), successor.id())));
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == deposed);
    writeDistinctKeys(c, "before");
    c.clusters.world.network().cut(deposed.name(), controller.name());
    c.clusters.await("an election", () -> c.site.leader(ORDERS) == successor);
    writeDistinctKeys(c, "after");
    List<String> records = read(c.site, ORDERS);

    // The deposed leader recovers the catalog first.
    c.clusters.world.network().cut(successor.name(), catalog.name());
    loseCatalog(c);
    c.run(3);
    c.clusters.heal();
    c.run(10);
    c.expect(ORDERS, records);
    c.clusters.await("all replicas are in sync", c.site.cluster::isWhole);
  }

  public static void aRestoredLogOutlivesTheCompactionOfItsCopies() {
    var c = tiered(Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"));
    loseCatalog(c);
    writeDistinctKeys(c, "before");
    List<String> records = read(c.site, ORDERS);
    List<String> copies = c.objects().stream().filter(it -> it.endsWith(".log")).toList();
    DiskSnapshot snapshot = c.disk().snapshot();
    writeDistinctKeys(c, "undone");
    c.admin.set("orders", "min.compaction.lag.ms", "0").maybeThrow();
    c.clusters.await("compaction", () -> copies.stream().noneMatch(c.objects()::contains));

    restore(c, snapshot);
    c.expect(ORDERS, records);
    writeDistinctKeys(c, "after");
    records = read(c.site, ORDERS);
    c.admin.set("orders", "local.retention.bytes", "1").maybeThrow();
    c.clusters.await(
        "local retention", () -> c.files("orders-0/00000000000000000000.log").isEmpty());
    c.expect(ORDERS, records);
    loseCatalog(c);
    c.powerCycle();
    c.expect(ORDERS, records);
  }

  public static void anUndoneUploadLosesItsPendingRecord() {
    var c = tiered(Map.of());
    writeDistinctKeys(c, "before");
    DiskSnapshot snapshot = c.disk().snapshot();
    c.site.produce(ORDERS, "undone").maybeThrow();
    c.run(2);
    var manifests = new TreeMap<>(c.bucket.below("manifests/"));
    c.site.produce(ORDERS, "rolls").maybeThrow();
    Predicate<String> isPending = key -> key.endsWith(".pending");
    for (int i = 0; i < 100_000 && c.objects().stream().noneMatch(isPending); i++) {
      c.clusters.world.runFor(50_000);
    }
    assertThat(c.objects()).anyMatch(isPending).containsAll(manifests.keySet());

    restore(c, snapshot);

    assertThat(c.objects()).noneMatch(isPending);
  }

  public static void aRestoredLogBeginsAfterTheSegmentsThatWereDeletedSince() {
    var c = tiered(Map.of("local.retention.bytes", "1"));
    c.write(20);
    c.run(3);
    long localStart = c.site.leaderReplica(ORDERS).hosted().log().localStartOffset();
    assertThat(localStart).isPositive();
    DiskSnapshot snapshot = c.disk().snapshot();
    c.admin.deleteRecords(ORDERS, localStart).maybeThrow();
    c.clusters.await(
        "the deletion", () -> c.objects().stream().noneMatch(it -> it.endsWith(".log")));
    List<String> records = read(c.site, ORDERS);

    restore(c, snapshot);

    c.expect(ORDERS, records);
    assertThat(c.site.leaderReplica(ORDERS).logStartOffset()).isEqualTo(localStart);
  }

  public static void aMissingCopyOfLocalRecordsIsUploadedAgainAndNotReportedAsUndone() {
    var c =
        tiered(
            Map.of(
                "cleanup.policy",
                "compact",
                "min.compaction.lag.ms",
                "3600000",
                "trash.enable",
                "true"));
    writeDistinctKeys(c, "before");
    List<String> records = read(c.site, ORDERS);
    String last = c.objects().stream().filter(it -> it.endsWith(".log")).toList().getLast();
    loseCatalog(c);
    c.bucket.delete(last, c.clusters.world.nanos());
    c.powerCycle();
    c.run(10);

    assertThat(c.problems())
        .extracting(HealthReport.Entry::kind)
        .doesNotContain("keys_missing", "remote_unreadable", "store_failing");
    c.admin.set("orders", "local.retention.bytes", "1").maybeThrow();
    c.clusters.await(
        "local retention",
        () -> c.site.leaderReplica(ORDERS).hosted().log().localStartOffset() == 3);
    c.expect(ORDERS, records);
  }

  public static void trimmedSegmentsOutliveTheCatalogAndTheirTopic() {
    var c = tiered(Map.of("local.retention.bytes", "1", "trash.enable", "true"));
    List<String> records = trimAll(c);
    c.delete("orders");
    loseCatalog(c);
    c.powerCycle();

    var entries = TrashCluster.list(c.site).entries().stream();
    c.restore(
        entries.filter(it -> it.cause().equals("trim")).findFirst().orElseThrow().id(), "copy");
    c.expect(TrashCluster.COPY, records);
  }

  public static void aPurgeDeletesTrimmedSegmentsThatTheCatalogHadLost() {
    var c = tiered(Map.of("local.retention.bytes", "1", "trash.enable", "true"));
    trimAll(c);
    loseCatalog(c);
    c.powerCycle();
    c.run(3);
    assertThat(c.objects()).anyMatch(it -> it.endsWith(".log"));

    c.purge("orders", "loses-records");
    c.clusters.await(
        "the deletion", () -> c.objects().stream().noneMatch(it -> it.endsWith(".log")));
  }

  private static List<String> trimAll(TrashCluster c) {
    writeDistinctKeys(c, "trimmed");
    List<String> records = read(c.site, ORDERS);
    c.admin.deleteRecords(ORDERS, records.size()).maybeThrow();
    c.run(3);
    return records;
  }

  static void restore(TrashCluster c, DiskSnapshot snapshot) {
    SimulatedNode node = c.site.leader(ORDERS);
    node.powerOff();
    c.disk().restore(snapshot, Path.of("/"));
    node.onRollback();
    c.powerCycle();
  }

  static TrashCluster tiered(Map<String, String> settings) {
    return tiered(settings, Map.of());
  }

  static TrashCluster tiered(Map<String, String> settings, Map<String, String> ofBrokers) {
    Map<String, String> properties = new TreeMap<>(TieredWork.SETTINGS);
    properties.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
    properties.putAll(ofBrokers);
    properties.put("log.initial.task.delay.ms", "0");
    Map<String, String> all =
        new TreeMap<>(
            Map.of(
                "remote.storage.enable",
                "true",
                "file.delete.delay.ms",
                "100",
                "trash.enable",
                "false"));
    all.putAll(settings);
    return new TrashCluster(1, properties, all);
  }

  static void loseCatalog(TrashCluster c) {
    c.admin.deleteRecords(CATALOG, c.site.leaderReplica(CATALOG).highWatermark()).maybeThrow();
  }

  private static void writeDistinctKeys(TrashCluster c, String prefix) {
    for (int i = 0; i < 4; i++) {
      byte[] key = Utils.utf8(prefix + i);
      var record = new SimpleRecord(c.clusters.world.clock().wallMs(), key, key);
      c.site.produce(ORDERS, MemoryRecords.withRecords(Compression.NONE, record)).maybeThrow();
      c.run(2);
    }
  }
}
