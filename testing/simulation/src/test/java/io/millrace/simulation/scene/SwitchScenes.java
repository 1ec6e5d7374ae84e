package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkState;
import io.millrace.simulation.link.LinkedClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Changes of the primary cluster.
public final class SwitchScenes {
  private static final TopicPartition SIDE = new TopicPartition("orders.diverged", 0);

  private SwitchScenes() {}

  public static void aReversalKeepsRecordsAndOffsetsAndEndsOpenTransactions() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.beginTransaction("abandoned", ORDERS, "never");
    pair.write(pair.east, "b");
    east.commit("billing", ORDERS, 1);

    pair.west.apply(LinkOperations.REVERSE, LINK);
    pair.await(pair.west, LinkState.PRIMARY);
    assertThat(west.committed("billing")).isEqualTo(1);
    assertThat(pair.east.produce(ORDERS, "refused")).isEqualTo(Errors.POLICY_VIOLATION);
    pair.write(pair.west, "c");
    west.commit("billing", ORDERS, 3);

    pair.east.apply(LinkOperations.REVERSE, LINK);
    pair.await(pair.east, LinkState.PRIMARY);
    east.beginTransaction("abandoned", ORDERS, "d").run();

    assertThat(pair.heal().tails()).isEmpty();
    pair.await(() -> pair.west.values(ORDERS).equals(List.of("a", "b", "c", "d")));
    assertThat(east.committed("billing")).isEqualTo(3);
    assertThat(east.initProducer("new").producerId() >> 40)
        .isNotIn(0L, west.initProducer("new").producerId() >> 40);
  }

  public static void aLocalTransactionOutlivesItsFirstRecordAtTheNewPrimary() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var west = new SiteAdmin(pair.clusters, pair.west);
    pair.reverseTo(pair.west);
    Runnable commit = west.beginTransaction("long", ORDERS, "deleted");
    RecordBatch first = pair.west.batches(ORDERS).getLast();

    west.deleteRecords(ORDERS, first.nextOffset()).maybeThrow();
    pair.runSeconds(20);
    assertThat(pair.west.batches(ORDERS)).as("markers").isEmpty();
    MemoryRecords second =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            first.producerId(),
            first.producerEpoch(),
            1,
            pair.record("k", "kept"));
    pair.west.produce(ORDERS, second, "long").maybeThrow();
    pair.restartLeader(pair.west);
    pair.runSeconds(1);
    commit.run();

    pair.await(() -> pair.west.values(ORDERS).equals(List.of("kept")));
  }

  public static void aFormerPrimarySavesItsTailOnceDespiteACrash() {
    var pair = new LinkPair(3).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    List<String> tail =
        Stream.of("w", "x", "y", "z").map(letter -> letter.repeat(600_000)).toList();
    tail.forEach(value -> pair.east.produce(ORDERS, value));
    pair.failOver();
    pair.west.apply(LinkOperations.FAILOVER, LINK);
    pair.write(pair.west, "b");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();

    pair.clusters.heal();
    pair.await(() -> pair.east.leaderReplica(SIDE).logEndOffset() > 0);
    pair.east.leader(ORDERS).kill();
    pair.clusters.start();

    assertThat(pair.heal().tails()).map(SavedTail::records).containsExactly(4L);
    assertThat(pair.east.values(SIDE).equals(tail)).isTrue();
    pair.awaitEqual(ORDERS);
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "b");
  }

  public static void aTailIsFoundAfterElectionsAtTheIsolatedPrimary() {
    var pair = new LinkPair(1).mirroring(Map.of());
    int mirrorEpoch = pair.west.leaderReplica(ORDERS).leaderEpoch();
    pair.clusters.isolate(pair.east);
    pair.failOver();
    List<String> tail = new ArrayList<>();
    while (pair.east.leaderReplica(ORDERS).leaderEpoch() <= mirrorEpoch + 1) {
      pair.east.leader(ORDERS).kill();
      pair.clusters.start();
      tail.add("east " + tail.size());
      pair.write(pair.east, tail.getLast());
      pair.write(pair.west, "west");
    }

    pair.heal();
    pair.awaitEqual(ORDERS);
    assertThat(pair.east.values(SIDE)).isEqualTo(tail);
  }

  public static void aTransactionThatTheFailoverAbortedIsReportedIfItWasCommitted() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    Runnable commit = east.beginTransaction("late", ORDERS, "committed");
    east.beginTransaction("abandoned", ORDERS, "never");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    commit.run();

    pair.failOver();
    pair.write(pair.west, "b");

    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
    assertThat(pair.heal().tails()).map(SavedTail::committedTransactions).containsExactly(1L);
    assertThat(pair.east.values(SIDE)).containsExactly("committed");
  }

  public static void aRetryIsDroppedButAnotherProducerWithTheSameIdIsStored() {
    var pair = new LinkPair(1).mirroring(Map.of());
    MemoryRecords retried = idempotent(pair, 7, 0, "moved");
    pair.write(pair.east, ORDERS, retried);
    pair.write(pair.east, ORDERS, idempotent(pair, 8, 0, "east"));
    pair.write(pair.east, ORDERS, idempotent(pair, 8, 1, "east"));
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);

    pair.write(pair.west, ORDERS, retried);
    pair.write(pair.west, ORDERS, idempotent(pair, 8, 0, "west"));
    pair.west.leader(ORDERS).kill();
    pair.clusters.start();
    pair.write(pair.west, ORDERS, idempotent(pair, 8, 1, "west"));
    pair.write(pair.west, ORDERS, idempotent(pair, 7, 5, "after a gap"));

    assertThat(pair.west.values(ORDERS))
        .containsExactly("a", "moved", "east", "east", "west", "west", "after a gap");
  }

  public static void aLinkedClusterRefusesFalseDuplicatesAndVotersWithoutLinks() {
    var pair = new LinkPair(1);
    var local = new TopicPartition("local", 0);
    pair.west.createTopic("local", 1, Map.of("message.timestamp.type", "LogAppendTime"));
    MemoryRecords retried = idempotent(pair, 7, 0, "west");
    pair.write(pair.west, local, retried);
    pair.mirroring(Map.of());

    pair.write(pair.west, local, retried);
    assertThat(pair.west.produce(local, idempotent(pair, 7, 0, "east")))
        .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(pair.west.values(local)).containsExactly("west");
    assertThat(new SiteAdmin(pair.clusters, pair.west).addKafkaVoter())
        .contains("does not support cluster links");
  }

  private static MemoryRecords idempotent(
      LinkPair pair, long producerId, int sequence, String value) {
    return MemoryRecords.withIdempotentRecords(
        Compression.NONE, producerId, (short) 0, sequence, pair.record(value, value));
  }

  public static void aFailoverOnBothSidesLeavesOnePrimaryAndLosesNothing() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    pair.clusters.isolate(pair.east);
    LinkPair.applyWithConsent(pair.east, LinkOperations.FAILOVER, LINK, "loses-records");
    pair.await(pair.east, LinkState.FAILED_OVER);
    pair.write(pair.east, "east");
    pair.write(pair.west, "west");

    pair.heal();

    pair.awaitEqual(ORDERS);
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "east");
    assertThat(pair.west.values(SIDE)).containsExactly("west");
  }

  /// A batch in flight must not overtake one that the east refused before it was reopened.
  static void assertKeepsOrder(LinkPair pair, Runnable reopen) {
    pair.await(() -> pair.east.produce(ORDERS, "probe") == Errors.NOT_ENOUGH_REPLICAS);
    MemoryRecords first = idempotent(pair, 7, 0, "first");
    MemoryRecords second = idempotent(pair, 7, 1, "second");
    assertThat(pair.east.produce(ORDERS, first)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    reopen.run();
    assertThat(List.of(second, first, second))
        .map(batch -> pair.east.produce(ORDERS, batch))
        .containsExactly(Errors.NOT_ENOUGH_REPLICAS, Errors.NONE, Errors.NONE);
  }

  static LinkPair withShareGroups() {
    var settings =
        Map.of(
            "share.coordinator.state.topic.replication.factor",
            "1",
            "share.coordinator.state.topic.min.isr",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1");
    return new LinkPair(new LinkedClusters(2, 1, settings, "east", "west")).mirroring(Map.of());
  }

  public static void aShareGroupWithLocalWorkersIsSkippedUntilItIsDeleted() {
    var pair = withShareGroups();
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.setShareStart("jobs", ORDERS, 0);
    pair.await(() -> west.shareStart("jobs") == 0);
    west.joinAndLeaveShareGroup("jobs", ORDERS.topic());

    east.setShareStart("jobs", ORDERS, 1);
    east.setShareStart("later", ORDERS, 1);
    pair.await(() -> west.shareStart("later") == 1);
    west.deleteGroup("later");
    pair.await(() -> west.shareStart("later") == 1);
    assertThat(west.shareStart("jobs")).isZero();

    west.deleteGroup("jobs");
    pair.await(() -> west.shareStart("jobs") == 1);
  }

  public static void aPlanCountsShareGroupsAsMatchingGroups() {
    var pair = new LinkPair(1);
    pair.east.createTopic("orders", 1, Map.of());
    assertThat(pair.west.read(LinkOperations.CREATE, LinkPair.SPEC).warnings())
        .anyMatch(it -> it.startsWith("No group matches"));

    new SiteAdmin(pair.clusters, pair.east).setShareStart("jobs", ORDERS, 0);

    assertThat(pair.west.read(LinkOperations.CREATE, LinkPair.SPEC).warnings())
        .noneMatch(it -> it.startsWith("No group matches"));
  }

  public static void aShareGroupKeepsItsStartOffset() {
    var pair = withShareGroups();
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.setShareStart("jobs", ORDERS, 1);
    pair.await(() -> west.shareStart("jobs") == 1);
    pair.write(pair.east, "b");
    east.setShareStart("jobs", ORDERS, 2);
    east.setShareStart("ahead", ORDERS, 9);
    east.joinAndLeaveShareGroup("jobs", ORDERS.topic());

    pair.west.apply(LinkOperations.REVERSE, LINK);

    pair.await(pair.west, LinkState.PRIMARY);
    assertThat(west.shareStart("jobs")).isEqualTo(2);
    assertThat(west.shareStart("ahead")).isEqualTo(2);
    west.setShareStart("jobs", ORDERS, 0);
    pair.await(() -> east.shareStart("jobs") == 0);
  }

  public static void aCancelledSwitchLeavesTheSourceWritable() {
    var pair = new LinkPair(1).mirroring(Map.of());
    new SiteAdmin(pair.clusters, pair.east).beginTransaction("slow", ORDERS, "never");
    pair.west.apply(LinkOperations.REVERSE, LINK);
    pair.await(pair.east, LinkState.FENCED);

    assertKeepsOrder(
        pair,
        () -> {
          pair.west.apply(LinkOperations.RESUME, LINK);

          pair.await(pair.east, LinkState.PRIMARY);
        });
    pair.await(pair.west, LinkState.MIRRORING);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
  }

  public static void partitionsThatBothSidesAddedWhileSeparatedAreHealed() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.failOver();
    new SiteAdmin(pair.clusters, pair.east).addPartitions("orders", 3);
    new SiteAdmin(pair.clusters, pair.west).addPartitions("orders", 2);
    var both = new TopicPartition("orders", 1);
    pair.east.produce(both, "east");
    pair.east.produce(new TopicPartition("orders", 2), "east");
    pair.await(() -> pair.west.produce(both, "west") == Errors.NONE);

    assertThat(pair.heal().tails()).map(SavedTail::partition).containsExactly(1, 2);
    pair.await(() -> pair.east.values(both).equals(List.of("west")));
  }
}
