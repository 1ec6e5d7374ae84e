package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.tier.TieredWork;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// Other changes happen between a mistake and its undo.
public final class DelayedUndoScenes {
  private static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable",
          "true",
          "local.retention.bytes",
          "1",
          "file.delete.delay.ms",
          "100",
          "min.insync.replicas",
          "1");

  private DelayedUndoScenes() {}

  public static void trimsOnDifferentBrokersAreSeparateEntries() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    List<String> first = trimAndMove(c);
    List<String> second = read(c.site, ORDERS);
    trim(c, 15);
    assertThat(c.causes()).containsExactly("trim", "trim");

    c.restore("orders", "copy");
    c.restore("orders", "earlier");

    c.expect(COPY, second);
    c.expect(new TopicPartition("earlier", 0), first);
  }

  /// The stopped replica learns of both trims at once, and so shares the entry of the second.
  public static void earlierRecordsOfAStoppedReplicaStayInTheTrash() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    c.place(ORDERS, 1, 3);
    c.write(10);
    c.stop(3);
    c.reconnect();
    trim(c, 5);
    c.place(ORDERS, 2, 3);
    c.write(10);
    List<String> second = read(c.site, ORDERS);
    trim(c, 18);
    c.startStoppedNodes();
    c.run(2);
    assertThat(risks(c)).anyMatch(it -> it.contains("earlier records that broker 3 has"));

    c.restore("orders", "copy");

    c.expect(COPY, second);
    c.run(3);
    assertThat(c.search("v0")).anyMatch(it -> it.matches("3:.*-stray/.*"));
  }

  public static void thePlanSaysThatAMovedCopyEndsEarly() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    trimAndMove(c);
    assertThat(risks(c)).anyMatch(it -> it.contains("Partition 0 ends at offset 10"));
    c.purge("orders");

    trim(c, 15);
    assertThat(risks(c)).noneMatch(it -> it.contains("ends at offset"));
  }

  public static void aNewLeaderKeepsTrimmedRemoteSegmentsForTheTrashOfAnother() {
    var c = new TrashCluster(3, TieredWork.SETTINGS, TIERED);
    List<String> records = trimAndMove(c);
    c.stop(1);
    c.run(30);
    c.startStoppedNodes();

    c.restore("orders", "copy");

    c.expect(COPY, records);
    c.clusters.await("the trimmed segments are deleted", () -> !hasFirstSegment(c));
  }

  public static void trimmedRemoteSegmentsExpireWhileTheirBrokerIsDown() {
    Map<String, String> properties = new TreeMap<>(TieredWork.SETTINGS);
    properties.put("trash.retention.ms", "60000");
    var c = new TrashCluster(3, properties, TIERED);
    trimAndMove(c);
    c.stop(1);
    assertThat(hasFirstSegment(c)).isTrue();

    c.run(70);

    assertThat(hasFirstSegment(c)).isFalse();
  }

  public static void aPurgeErasesTrimmedRemoteSegmentsWhileABrokerIsDown() {
    var c = new TrashCluster(3, TieredWork.SETTINGS, TIERED);
    trimAndMove(c);
    c.stop(3);
    c.run(20);
    assertThat(hasFirstSegment(c)).isTrue();

    c.purge("orders", "unknown");
    c.run(20);

    assertThat(hasFirstSegment(c)).isFalse();
  }

  private static boolean hasFirstSegment(TrashCluster c) {
    return c.objects().stream().anyMatch(it -> it.matches("segments/orders/[^/]+/0/0{20}-.*"));
  }

  public static void theListNamesTheBrokerWithTheOnlyCopy() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    trimAndMove(c);
    trim(c, 15);

    TrashOperations.Listing listing = TrashCluster.list(c.site);

    assertThat(listing.dependentOn(1)).containsExactly(listing.entries().getLast());
    assertThat(listing.dependentOn(2)).isEmpty();
  }

  public static void aCopyIsNotReplacedByOneThatBeginsLater() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    trimAndMove(c);
    trim(c, 8);

    TrashOperations.Listing listing = TrashCluster.list(c.site);

    assertThat(listing.dependentOn(1)).isEqualTo(listing.entries()).hasSize(1);
    assertThat(listing.dependentOn(2)).isEmpty();
  }

  public static void aTrimReturnsInAPartitionThatSharesTheItemOfAnEarlierOne() {
    var c = new TrashCluster(3, QUICK, Map.of("min.insync.replicas", "1"));
    var other = new TopicPartition("orders", 1);
    c.site.produce(other, "a", "b", "c").maybeThrow();
    List<String> records = read(c.site, other);
    c.admin.deleteRecords(other, 1).maybeThrow();
    trimAndMove(c);
    c.admin.deleteRecords(other, 2).maybeThrow();
    trim(c, 15);

    c.restore("orders", "copy");

    c.expect(new TopicPartition("copy", 1), records);
    assertThat(c.causes()).containsExactly("trim");
  }

  public static void aGroupReturnsWithConsentToAnotherTopicOfTheSameName() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(5);
    c.admin.commit("billing", ORDERS, 3);
    c.admin.deleteGroup("billing");
    c.delete("orders");
    c.site.createTopic("orders", 1, Map.of());
    c.write(5);
    assertThatThrownBy(() -> c.restore("billing", null)).hasMessageContaining("skips-records");

    c.restore("billing", null, "skips-records");

    assertThat(c.admin.committed("billing")).isEqualTo(3);
    assertThat(c.causes()).contains("group_deletion");
  }

  /// By name, a second restore would choose the offsets that the first one has replaced.
  public static void aPartialRestoreOfAGroupNamesTheEntryWithTheOtherOffsets() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.site.createTopic("copy", 1, Map.of());
    c.write(5);
    c.admin.commit("billing", ORDERS, 3);
    c.admin.commit("billing", TrashCluster.COPY, 0);
    c.admin.deleteGroup("billing");
    c.delete("orders");
    c.site.createTopic("orders", 1, Map.of());
    c.write(5);

    var request = new TrashOperations.Restore("billing", null, null, List.of(), List.of());
    var plan = c.site.read(TrashOperations.RESTORE, request);
    assertThat(plan.notes())
        .anyMatch(it -> it.contains("restore " + plan.entry().id() + " --accept skips-records"));

    c.restore("billing", null);
    var advised =
        new TrashOperations.Restore(
            plan.entry().id(), null, null, List.of(), List.of("skips-records"));
    assertThat(c.site.read(TrashOperations.RESTORE, advised).partitions())
        .contains(new Risk.Range(ORDERS, 3, 3));
  }

  public static void aGroupReturnsAfterItsDeletedTopic() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(5);
    c.admin.commit("billing", ORDERS, 3);
    c.admin.deleteGroup("billing");
    c.delete("orders");
    TrashEntry group = TrashCluster.list(c.site).entries().getLast();
    assertThat(TrashCluster.list(c.site).dependentOn(1)).contains(group);
    assertThatThrownBy(() -> c.restore("billing", null)).hasMessageContaining("topics first");

    c.restore("orders", null);
    c.killAndRestart();
    c.restore(group.id(), null);

    assertThat(c.admin.committed("billing")).isEqualTo(3);
  }

  /// Trims ten records to five on broker 1, and writes ten more on the other brokers.
  ///
  /// @return the first ten
  private static List<String> trimAndMove(TrashCluster c) {
    c.place(ORDERS, 1);
    c.write(10);
    List<String> records = read(c.site, ORDERS);
    trim(c, 5);
    c.place(ORDERS, 2, 3);
    c.write(10);
    return records;
  }

  private static void trim(TrashCluster c, long offset) {
    c.admin.deleteRecords(ORDERS, offset).maybeThrow();
    c.run(2);
  }

  private static List<String> risks(TrashCluster c) {
    var restore = new TrashOperations.Restore("orders", null, "copy", List.of(), List.of());
    return c.site.read(TrashOperations.RESTORE, restore).review().risks().stream()
        .map(Risk::detail)
        .toList();
  }
}
