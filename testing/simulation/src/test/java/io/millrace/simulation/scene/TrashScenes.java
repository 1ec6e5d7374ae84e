package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.list;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.DiskFaults.Operation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.Record;

/// Each way to remove records, and the way back.
public final class TrashScenes {
  private static final Path SEGMENT = ReplicaPair.FOLDER.resolve("00000000000000000000.log");

  private TrashScenes() {}

  public static void aReplicatedTopicReturnsAfterPowerFailures() {
    var c = new TrashCluster(3, QUICK, Map.of("max.message.bytes", "12345"));
    c.write(12);
    c.admin.commit("billing", ORDERS, 7);
    var records = read(c.site, ORDERS);
    var settings = c.admin.settings("orders");
    var id = c.site.topicId("orders");
    c.delete("orders");
    c.powerCycle();
    assertThat(c.causes()).containsExactly("topic_deletion");

    c.restore("orders", null);
    assertThat(c.site.topicId("orders")).isNotEqualTo(id);
    assertThat(c.site.cluster.image().topics().getTopic("orders").partitions().get(0).isr)
        .hasSize(3);
    c.powerCycle();

    c.expect(ORDERS, records);
    assertThat(c.admin.settings("orders")).isEqualTo(settings);
    c.clusters.await("the group's offset", () -> c.admin.committed("billing") == 7);
    assertThat(c.causes()).isEmpty();
    c.write(1);
    assertThat(read(c.site, ORDERS)).endsWith("12=v12");
  }

  public static void anOutdatedCopyNeedsConsentAndIsNotPreferred() {
    var pair = new ReplicaPair(1);
    pair.write(10);
    pair.end(pair.first, "kill");
    pair.write(10);
    pair.admin.deleteTopic("orders");
    pair.run(2);
    pair.end(pair.second, "stop");
    pair.start(pair.first);
    pair.run(1);
    var request = new TrashOperations.Restore("orders", null, null, List.of(), List.of());
    assertThatThrownBy(() -> pair.site.apply(TrashOperations.RESTORE, request))
        .hasMessageContaining("--accept loses-records");

    pair.start(pair.second);
    pair.run(1);
    pair.site.apply(TrashOperations.RESTORE, request);
    pair.run(5);

    pair.expect(pair.written);
    assertThat(pair.site.cluster.image().topics().getTopic("orders").partitions().get(0).isr)
        .hasSize(2);
  }

  public static void trimmedTransactionsKeepTheirOutcome() {
    var c = new TrashCluster(1, QUICK, Map.of());
    Runnable commit = c.admin.beginTransaction("a", ORDERS, "committed");
    c.admin.beginTransaction("b", ORDERS, "aborted");
    c.write(20);
    commit.run();
    c.admin.initProducer("b");
    c.run(1);
    var records = read(c.site, ORDERS);
    c.admin.beginTransaction("c", ORDERS, "open");
    c.admin.deleteRecords(ORDERS, 11).maybeThrow();
    c.run(3);
    assertThat(c.files("orders-0/00000000000000000000.log")).isEmpty();
    assertThatThrownBy(() -> c.restore("orders", null)).hasMessageContaining("--as NAME");

    c.restore("orders", "copy");

    c.expect(COPY, records);
    c.site.produce(COPY, "new").maybeThrow();
    assertThat(c.site.values(COPY)).startsWith("committed", "v0").endsWith("v19", "new");
    assertThat(c.site.values(ORDERS)).startsWith("v9").endsWith("v19");
  }

  public static void aMistypedRetentionIsUndoneAtTheSourceAndTheMirror() {
    var c = new TrashCluster(1, QUICK, Map.of(), "west");
    Site west = c.clusters.site("west");
    west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=dr&remote=east&topics_include=orders"));
    c.write(12);
    var records = read(c.site, ORDERS);
    c.admin.set("orders", "retention.ms", "7").maybeThrow();
    c.clusters.await("the mirror is empty", () -> read(west, ORDERS).isEmpty());
    c.run(3);

    for (Site site : List.of(c.site, west)) {
      site.apply(
          TrashOperations.RESTORE,
          new TrashOperations.Restore("orders", null, "copy", List.of(), List.of()));
      c.run(3);
      assertThat(read(site, COPY)).isEqualTo(records);
    }
  }

  public static void aChangedDefaultIsRememberedOverARestartWithDefaultTimers() {
    var c = new TrashCluster(1, Map.of(), Map.of());
    c.write(12);
    var records = read(c.site, ORDERS);
    c.admin.set(ConfigResource.Type.BROKER, "", "log.retention.ms", "7").maybeThrow();
    c.site.cluster.nodes().getFirst().kill();
    c.clusters.start();
    c.run(100);
    c.expect(ORDERS, List.of());
    assertThat(c.causes()).containsExactly("retention");
    TrashEntry entry = list(c.site).entries().getFirst();
    assertThat(entry.expiresMs() - entry.removedMs()).isEqualTo(86_400_000);

    c.restore("orders", "copy");
    c.run(300);

    c.expect(COPY, records);
  }

  public static void compactionAfterAPolicyChangeIsUndone() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(20);
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    c.write(20);
    c.run(3);
    assertThat(read(c.site, ORDERS)).hasSizeLessThan(20);
    assertThat(c.causes()).containsExactly("compaction");

    c.restore("orders", "copy");
    c.run(3);

    c.expect(COPY, IntStream.range(0, 40).mapToObj(it -> it + "=v" + it).toList());

    var compacted = read(c.site, ORDERS);
    c.delete("orders");
    c.restore("orders", null);
    c.powerCycle();
    assertThat(read(c.site, ORDERS))
        .containsAll(compacted.subList(compacted.size() - 3, compacted.size()));
  }

  public static void aFollowerThatFetchedCompactedRecordsIsNoSource() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    writeWithout(c, c.site.cluster.nodes().getFirst());
    c.write(10);
    // Until the background flush, a power failure of all nodes may lose the last records.
    c.run(21);
    c.powerCycle();

    c.restore("orders", "copy");
    c.run(3);

    for (SimulatedNode node : c.site.cluster.nodes()) {
      assertThat(c.site.fetch(node, COPY, 0, IsolationLevel.READ_COMMITTED).committedRecords())
          .first()
          .extracting(Record::offset)
          .isEqualTo(0L);
    }
    c.expect(COPY, IntStream.range(0, 30).mapToObj(it -> it + "=v" + it).toList());
  }

  public static void aRestoreNeedsConsentIfEveryReplicaFetchedCompactedRecords() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    c.site.cluster.nodes().forEach(node -> writeWithout(c, node));

    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("loses-records");
    c.restore("orders", "copy", "loses-records");

    assertThat(read(c.site, COPY)).hasSizeBetween(40, 59);
    assertThat(c.causes()).containsExactly("compaction");
  }

  public static void aCopyThatFollowsAnEvictionIsNoSource() {
    restoreAfterEviction(_ -> {});
  }

  public static void aCopyThatFollowsAnEvictionAndARestartIsNoSource() {
    restoreAfterEviction(c -> {
      c.site.cluster.nodes().getFirst().kill();
      c.run(1);
      c.clusters.start();
      c.run(3);
    });
  }

  /// The cleaner's checkpoint cannot show these gaps: the topic was always compacted.
  public static void aRestartRemembersTheGapsOfAnEvictedCopy() {
    var c =
        new TrashCluster(
            1, QUICK, Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"));
    c.write(20);
    c.admin.set("orders", "min.compaction.lag.ms", "0").maybeThrow();
    evictOnFirstNode(c);
    c.killAndRestart();
    c.write(20);
    c.run(3);

    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("loses-records");
  }

  private static void restoreAfterEviction(Consumer<TrashCluster> afterEviction) {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    c.write(20);
    evictOnFirstNode(c);
    afterEviction.accept(c);
    c.write(20);
    c.run(3);

    c.restore("orders", "copy");

    c.expect(COPY, IntStream.range(0, 40).mapToObj(it -> it + "=v" + it).toList());
  }

  public static void gapsBelowAnEntryNeedNoConsent() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    c.write(20);
    evictOnFirstNode(c);
    c.admin.set("orders", "cleanup.policy", "delete").maybeThrow();
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(1);
    c.admin.deleteRecords(ORDERS, 20).maybeThrow();
    c.admin.set("orders", "trash.enable", "true").maybeThrow();
    c.write(10);
    c.admin.deleteRecords(ORDERS, 25).maybeThrow();
    c.run(2);

    c.restore("orders", "copy");

    assertThat(read(c.site, COPY)).hasSize(10);
  }

  private static void evictOnFirstNode(TrashCluster c) {
    c.run(3);
    long capacity = c.disk().totalBytes(Path.of("/"));
    c.disk().faults().capacity((capacity - c.disk().usableBytes(Path.of("/"))) * 21 / 20);
    c.clusters.await("an eviction", () -> !list(c.site).evictions().isEmpty());
    c.disk().faults().capacity(capacity);
    c.run(10);
  }

  /// The other replicas compact 20 records before this one fetches them.
  private static void writeWithout(TrashCluster c, SimulatedNode node) {
    node.stop();
    c.run(3);
    c.write(20);
    c.run(3);
    c.startStoppedNodes();
  }

  public static void aKilledLeaderKeepsWhatAnUncleanElectionRemoves() {
    var pair = new ReplicaPair(1);
    pair.write(10);
    pair.end(pair.second, "kill");
    pair.write(20);
    pair.end(pair.first, "kill");
    pair.start(pair.second);
    pair.site.send(AdminRequests.elect(ElectionType.UNCLEAN, "orders", 0));
    pair.run(2);
    pair.site.produce(ORDERS, "new").maybeThrow();
    pair.start(pair.first);
    pair.run(5);
    assertThat(list(pair.site).entries())
        .extracting(TrashEntry::cause)
        .containsExactly("unclean_election");

    pair.site.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore("orders", null, "copy", List.of(), List.of()));
    pair.run(3);

    assertThat(pair.site.values(COPY)).isEqualTo(pair.written.subList(10, 30));
    assertThat(pair.site.values(ORDERS)).hasSize(11);
  }

  public static void aCorruptFollowerSavesItsLaterRecords() {
    var pair = corruptBatchThatTheLeaderHasCompacted();
    pair.start(pair.second);
    pair.clusters.await("both replicas are in sync", pair.site.cluster::isWhole);
    assertThat(list(pair.site).entries())
        .extracting(TrashEntry::cause)
        .containsExactly("corruption");

    pair.site.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore("orders", null, "copy", List.of(), List.of()));
    pair.run(3);

    assertThat(pair.site.values(COPY)).isEqualTo(pair.written.subList(20, 1_000));
  }

  /// The disk has room for the trash's links, but not for a second copy of the segment.
  public static void aCorruptFollowerRejoinsWithoutSpaceForItsRecords() {
    var pair = corruptBatchThatTheLeaderHasCompacted();
    pair.second.beforeNextStart(disk ->
        disk.witness((kind, path, _) -> {
          boolean copies = path.toString().endsWith(".log.cleaned");
          disk.faults().capacity(copies && kind == Operation.WRITE ? 0 : 1L << 40);
        }));
    pair.start(pair.second);

    pair.clusters.await("both replicas are in sync", pair.site.cluster::isWhole);
    assertThat(list(pair.site).entries()).isEmpty();
    assertThat(list(pair.site).evictions()).isNotEmpty();
  }

  private static ReplicaPair corruptBatchThatTheLeaderHasCompacted() {
    var settings =
        Map.of(
            "log.cleanup.policy", "compact",
            "log.cleaner.min.cleanable.ratio", "0",
            "log.cleaner.backoff.ms", "1000",
            // The batch must lie above the recovery point.
            "write.caching", "true");
    var pair = new ReplicaPair(1, new LinkedClusters(2, 1, settings, "east"));
    pair.write(1_000);
    // Until the high watermark is checkpointed.
    pair.run(6);
    pair.end(pair.second, "kill");
    pair.set("segment.ms", "1000");
    pair.writeBatch(10);
    pair.run(2);
    pair.write(10);
    pair.run(5);
    assertThat(pair.site.values(ORDERS).size()).as("records after compaction").isEqualTo(1_010);
    // The length field of the second of 100 equal batches.
    pair.second.beforeNextStart(
        disk -> disk.flipBit(SEGMENT, 8L * (disk.read(SEGMENT).length / 100 + 11)));
    return pair;
  }

  public static void aTieredTopicReturnsUnderAnyName() {
    var c =
        new TrashCluster(
            3,
            TieredWork.SETTINGS,
            Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1",
                "file.delete.delay.ms",
                "100"));
    c.write(30);
    c.run(5);
    assertThat(c.files("orders-0/00000000000000000000.log")).isEmpty();
    var records = IntStream.range(0, 30).mapToObj(it -> it + "=v" + it).toList();
    c.delete("orders");
    c.powerCycle();
    c.run(5);
    c.restore("orders", null);
    c.expect(ORDERS, records);

    c.admin.deleteRecords(ORDERS, 17).maybeThrow();
    c.run(5);
    c.restore("orders", "copy");
    c.delete("orders");
    c.purge("orders");
    c.run(5);
    assertThat(c.objects()).noneMatch(key -> key.contains("/orders/"));
    c.expect(COPY, records);

    c.admin.set("copy", "retention.ms", "7").maybeThrow();
    c.run(5);
    c.expect(COPY, List.of());
    c.restore("copy", "orders");
    c.run(5);
    c.expect(ORDERS, records);
  }

  public static void aDeletedQueueReturnsWithItsStartOffsets() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(10);
    c.admin.setShareStart("queue", ORDERS, 4);
    c.delete("orders");
    c.powerCycle();
    c.restore("orders", null);
    assertThat(c.admin.shareStart("queue")).isEqualTo(4);
    assertThat(c.causes()).isEmpty();
  }

  public static void resetsAndDeletionsOfGroupsAreUndone() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(10);
    c.admin.commit("billing", ORDERS, 7);
    c.admin.commit("billing", ORDERS, 0);
    c.restore("billing", null);
    assertThat(c.admin.committed("billing")).isEqualTo(7);
    c.admin.deleteGroup("billing");
    c.run(1);
    c.powerCycle();
    c.restore("billing", null);
    assertThat(c.admin.committed("billing")).isEqualTo(7);

    c.admin.setShareStart("queue", ORDERS, 4);
    c.admin.setShareStart("queue", ORDERS, 9);
    c.restore("queue", null);
    assertThat(c.admin.shareStart("queue")).isEqualTo(4);
    c.admin.deleteGroup("queue");
    c.restore("queue", null);
    assertThat(c.admin.shareStart("queue")).isEqualTo(4);
  }
}
