package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TierRecoveryScenes.loseCatalog;
import static io.millrace.simulation.scene.TierRecoveryScenes.restore;
import static io.millrace.simulation.scene.TierRecoveryScenes.tiered;
import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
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
      expectInTrash(c, "new");
    }
  }

  /// After the first restore, the manifest no longer lists the segment with the latest value.
  public static void resolvedKeysAreReportedAgainAfterARestoreThatLosesTheCatalog() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);
    c.admin.set("orders", "min.compaction.lag.ms", "3600000").maybeThrow();
    write(c, "account", "latest");
    restore(c, snapshot);
    expectInTrash(c, "latest");

    Path catalog = c.files("/" + Catalog.TOPIC + "-0/").getFirst().getParent();
    c.node(1).beforeNextStart(disk -> disk.deleteTree(catalog));
    restore(c, snapshot);

    assertThat(health(c)).contains("keys_missing");
    assertThat(undoneValues(c)).contains("latest");
  }

  public static void aLostCatalogDoesNotReportKeysThatWereResolvedLongAgo() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);
    long undoneEnd = c.site.leaderReplica(ORDERS).highWatermark();
    restore(c, snapshot);
    expectInTrash(c, "new");
    c.clusters.await(
        "the upload of the undone offsets",
        () -> {
          write(c, "account", "again");
          return localStartOffset(c) >= undoneEnd;
        });

    loseCatalog(c);
    c.powerCycle();

    assertThat(c.site.values(ORDERS)).contains("again");
    assertThat(health(c)).doesNotContain("keys_missing", "remote_unreadable");
  }

  public static void aSecondRestoreSavesTheSegmentsThatTheManifestNoLongerLists() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);
    c.admin.set("orders", "min.compaction.lag.ms", "3600000").maybeThrow();
    write(c, "account", "latest");

    restore(c, snapshot);
    restore(c, snapshot);

    assertThat(undoneValues(c)).contains("latest");
  }

  public static void theTrashHasTheValueIfTheTopicWasCompactedOnlyAfterTheSnapshot() {
    var c = tiered(Map.of("local.retention.bytes", "1", "min.cleanable.dirty.ratio", "0"));
    write(c, "account", "old");
    DiskSnapshot snapshot = c.disk().snapshot();
    c.admin.set("orders", "cleanup.policy", "compact").maybeThrow();
    overwrite(c);
    c.admin.set("orders", "cleanup.policy", "delete").maybeThrow();
    c.run(3);

    restore(c, snapshot);
    c.run(5);

    assertThat(health(c)).contains("keys_missing");
    assertThat(c.causes()).containsExactly("remote_conflict");
  }

  public static void theReportOutlivesTheLossOfItsEntry() {
    var c = compacted("100");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);
    restore(c, snapshot);
    c.run(3);
    Path entry = c.files("source-").getFirst().getParent();
    c.node(1).beforeNextStart(disk -> disk.deleteTree(entry));
    c.powerCycle();

    expectInTrash(c, "new");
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
    assertThat(health(c)).contains("remote_unreadable", "set trash.enable=false");
    assertThat(c.causes()).isEmpty();
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(5);

    expectInTrash(c, "new");
  }

  public static void theTrashHasATransactionWhoseCommitARestoreUndid() {
    var c = compacted("100");
    Runnable commit = overwriteInTransaction(c);
    DiskSnapshot snapshot = c.disk().snapshot();
    commit.run();

    restore(c, snapshot);

    expectInTrash(c, "account");
  }

  public static void theTrashHasATransactionWhoseCommitAnUncleanElectionUndid() {
    var c = compacted("100");
    electUncleanly(c, overwriteInTransaction(c));

    expectInTrash(c, "account");
  }

  public static void aConsumerReachesTheEndOfALogThatLacksItsLastBatch() {
    var c = compacted("100");
    c.admin.set("orders", "local.retention.ms", "1000").maybeThrow();
    produce(c, "account", "old");
    long end = c.site.leaderReplica(ORDERS).highWatermark();
    c.clusters.await("an empty disk", () -> localStartOffset(c) == end);
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);

    restore(c, snapshot);

    assertThat(c.site.batches(ORDERS).getLast().nextOffset()).isEqualTo(end);
    expectInTrash(c, "new");
  }

  public static void theReportDoesNotReturnAfterARestart() {
    var c = compacted("100");
    fillSegment(c);
    produce(c, "account", "old");
    write(c, "other", "later");
    DiskSnapshot snapshot = c.disk().snapshot();
    overwrite(c);

    restore(c, snapshot);

    expectInTrash(c, "new");
  }

  public static void theTrashHasTheValueAfterAnUncleanElection() {
    var c = compacted("100");
    electUncleanly(c, () -> overwrite(c));

    expectInTrash(c, "new");
  }

  private static void electUncleanly(TrashCluster c, Runnable undone) {
    SimulatedNode first = c.site.cluster.addBroker();
    SimulatedNode second = c.site.cluster.addBroker();
    c.clusters.start();
    c.site.send(AdminRequests.reassign("orders", 0, List.of(first.id(), second.id())));
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == first);
    c.run(40);
    second.powerOff();
    c.run(15);
    undone.run();
    first.powerOff();
    c.admin.set("orders", "unclean.leader.election.enable", "true").maybeThrow();
    second.start();
    c.run(20);
    c.clusters.start();
    c.clusters.await("the former leader is in sync", c.site.cluster::isWhole);
    c.run(40);
    c.powerCycle();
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
    assertThat(localStartOffset(c)).isPositive();
    return c;
  }

  private static long localStartOffset(TrashCluster c) {
    return c.site.leaderReplica(ORDERS).hosted().log().localStartOffset();
  }

  /// Compaction cannot merge earlier records with later ones afterwards.
  private static void fillSegment(TrashCluster c) {
    c.admin.set("orders", "segment.bytes", "1048576").maybeThrow();
    produce(c, "a".repeat(600_000), "large");
    produce(c, "b".repeat(600_000), "large");
  }

  /// The value equals the key.
  ///
  /// @return commits the transaction, and waits for compaction
  private static Runnable overwriteInTransaction(TrashCluster c) {
    Runnable commit = c.admin.beginTransaction("transfer", ORDERS, "account");
    fillSegment(c);
    return () -> {
      commit.run();
      write(c, "other", "later");
      assertThat(c.site.values(ORDERS)).contains("account").doesNotContain("old");
    };
  }

  private static void overwrite(TrashCluster c) {
    write(c, "account", "new");
    assertThat(c.site.values(ORDERS)).contains("new").doesNotContain("old");
  }

  /// Two more keys close the segment.
  private static void write(TrashCluster c, String key, String value) {
    for (String suffix : List.of("", value + 1, value + 2)) {
      produce(c, key + suffix, value + suffix);
    }
  }

  private static void produce(TrashCluster c, String key, String value) {
    var record =
        new SimpleRecord(c.clusters.world.clock().wallMs(), Utils.utf8(key), Utils.utf8(value));
    c.site.produce(ORDERS, MemoryRecords.withRecords(Compression.NONE, record)).maybeThrow();
    c.run(3);
  }

  /// Restores all entries.
  private static List<String> undoneValues(TrashCluster c) {
    return TrashCluster.list(c.site).entries().stream()
        .filter(entry -> entry.cause().equals("remote_conflict"))
        .flatMap(entry -> {
          String copy = "copy-" + entry.id();
          c.restore(entry.id(), copy);
          return c.site.values(new TopicPartition(copy, 0)).stream();
        })
        .toList();
  }

  private static void expectInTrash(TrashCluster c, String value) {
    assertThat(c.site.values(ORDERS)).isNotEmpty().doesNotContain("old", value);
    assertThat(health(c)).contains("keys_missing");
    List<TrashEntry> entries =
        TrashCluster.list(c.site).entries().stream()
            .filter(it -> it.cause().equals("remote_conflict"))
            .toList();
    // Each broker that has led since saves its own entry. Added brokers hold the replicas.
    assertThat(entries).hasSizeBetween(1, Math.max(1, c.site.cluster.nodes().size() - 1));

    c.restore(entries.getFirst().id(), "copy");
    entries.stream().skip(1).forEach(other -> c.restore(other.id(), "other-copy"));
    c.powerCycle();

    assertThat(c.site.values(COPY)).contains(value);
    assertThat(health(c)).doesNotContain("keys_missing", "remote_unreadable");
  }

  private static String health(TrashCluster c) {
    return c.site.read(HealthReport.OPERATION, new NoParameters()).problems().toString();
  }
}
