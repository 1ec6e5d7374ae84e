package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.simulation.link.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A diverged tail is saved whole, regardless of the side topic's history.
public final class TailScenes {
  private static final TopicPartition SIDE = new TopicPartition("orders.diverged", 0);
  private static final Map<String, String> COMPACTED =
      Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0");

  private TailScenes() {}

  public static void aSaveOfAnEarlierReleaseContinuesDespiteOtherRecords() {
    var foreign = new SimpleRecord(Utils.utf8("note"));

    assertThat(healWith(saved(1, "x"), foreign, saved(2, "y"), foreign))
        .containsExactly("x", "note", "y", "note", "z");
  }

  public static void anUnfinishedTailWithAHigherStartHidesNoRecord() {
    assertThat(healWith(saved(2, "y"))).containsExactly("y", "x", "y", "z");
  }

  public static void aTailFromAReusedLeaderEpochHidesNoRecord() {
    assertThat(healWith(saved(1, "x"), saved(2, "other"))).containsExactly("x", "other", "y", "z");
  }

  public static void aCorruptBatchInTheSideTopicDoesNotBlockASave() throws IOException {
    var pair = divergeWith(saved(1, "x"));
    Path segment =
        LogFiles.file(pair.east.leaderReplica(SIDE).hosted().log().dir(), 0, LogFiles.LOG);
    pair.east.leader(SIDE).machine().disk().flipBit(segment, 8L * BatchHeader.SIZE);

    assertThat(pair.heal().records()).isEqualTo(3);

    new SiteAdmin(pair.clusters, pair.east).deleteRecords(SIDE, 1).maybeThrow();
    assertThat(pair.east.values(SIDE)).containsExactly("x", "y", "z");
  }

  public static void aTailIsSavedAgainIfItsCopyIsTrimmedBeforeTheTruncation() {
    changeBeforeTruncation(east -> east.deleteRecords(SIDE, 3).maybeThrow());
  }

  public static void aTailIsSavedAgainIfItsCopyIsDeletedBeforeTheTruncation() {
    changeBeforeTruncation(east -> east.deleteTopic(SIDE.topic()));
  }

  /// Each cluster has a leader epoch that the other lacks, so the first response of the source
  /// shows only that `y` has diverged.
  public static void aTailOfSeveralEpochsIsSavedAlthoughItLeavesTheDiskMeanwhile() {
    var pair =
        LinkStorageScenes.tiered(1, name -> "file:/" + name)
            .mirroring(Map.of("remote.storage.enable", "true", "segment.ms", "500"));
    pair.runSeconds(3);
    Runnable restore = LostHistoryScenes.backUp(pair, pair.east);
    pair.reverseTo(pair.west);
    pair.write(pair.west, "b");
    int westEpoch = leaderEpoch(pair.west);
    restore.run();
    pair.write(pair.east, "x");
    pair.clusters.roundTrip(pair.east, pair.west, 200);
    pair.runSeconds(3);
    var consent = new LinkName(LINK.name(), List.of("loses-records", "two-writers"));
    pair.east.apply(LinkOperations.FAILOVER, consent);
    pair.await(() -> leaderEpoch(pair.east) > westEpoch);
    pair.clusters.isolate(pair.east);
    pair.west.apply(LinkOperations.FAILOVER, consent);
    pair.write(pair.east, "y");
    pair.runSeconds(3);
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");

    pair.clusters.roundTrip(pair.east, pair.west, 1_000);
    pair.clusters.heal();
    pair.await(() -> leaderEpoch(pair.east) > leaderEpoch(pair.west));
    // The round trips until the repair has begun.
    pair.runSeconds(6);
    new SiteAdmin(pair.clusters, pair.east).set("orders", "local.retention.ms", "1").maybeThrow();

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
    assertThat(pair.east.values(SIDE)).containsExactly("x", "y");
  }

  public static void aCompactedLogThatDiffersBelowItsTailIsKept() {
    var pair = healReusedEpoch("c");

    pair.await(() -> String.valueOf(pair.status(pair.east)).contains("in the same leader epoch"));
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "x", "y", "z");
  }

  public static void aMirrorStopsAtOtherRecordsAlthoughTheSourceHasCompactedItsLastOffset() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    Runnable restore = LostHistoryScenes.backUp(pair, pair.east);
    writeSegments(pair, pair.east, "b", "c");
    pair.west.apply(LinkOperations.PAUSE, LINK);
    restore.run();
    writeSegments(pair, pair.east, "x", "y", "y", "last");

    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.awaitProblem(pair.west, "other records in the same leader epoch");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b", "c");
  }

  public static void recordsBelowATailAreSavedIfTheSourceHasCompactedTheirOffsets() {
    var pair = healReusedEpoch("b");

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b", "last")));
    assertThat(pair.east.values(SIDE)).containsExactly("x", "y", "z");
  }

  public static void mirroredRecordsThatTheSourceHasCompactedAreMarkedAndNotCounted() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    diverge(pair);
    writeSegments(pair, pair.west, "a", "last");

    LinkReport report = pair.heal();

    assertThat(report.records()).isEqualTo(3);
    assertThat(report.tails())
        .map(SavedTail::fromOffset, SavedTail::records, SavedTail::unverifiedRecords)
        .containsExactly(tuple(1L, 4L, 1L));
    assertThat(unverified(pair.east)).containsExactly("a");
  }

  /// The transaction's marker is trimmed, so its outcome at the new primary is unknown.
  public static void healthReportsAnUncertainTailUntilItsSideTopicIsDeleted() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    Runnable commit = east.beginTransaction("shop", ORDERS, "b");
    pair.runSeconds(3);
    pair.clusters.isolate(pair.east);
    commit.run();
    pair.failOver();
    pair.write(pair.west, "c");
    pair.runSeconds(1);
    long end = pair.west.leaderReplica(ORDERS).highWatermark();
    new SiteAdmin(pair.clusters, pair.west).deleteRecords(ORDERS, end).maybeThrow();

    pair.clusters.heal();

    pair.await(() -> pair.east.leaderReplica(ORDERS).logStartOffset() == end);
    pair.await(() -> pair.status(pair.east).problems().equals(List.of(LinkStatus.UNCERTAIN_TAIL)));
    assertThat(health(pair.east)).contains("link_failing");
    east.deleteTopic(SIDE.topic());
    pair.await(() -> !health(pair.east).contains("link_failing"));
  }

  private static String health(Site site) {
    return site.read(HealthReport.OPERATION, new NoParameters()).problems().toString();
  }

  /// Offset 1 is `b` in the west and `x` in the restored east, so the leader epochs match.
  public static void unverifiedRecordsAreSavedBeforeANewCopyForMissedTombstones() {
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.put("delete.retention.ms", "1000");
    var pair = reuseEpoch(settings);
    pair.write(pair.east, "x");
    writeSegments(pair, pair.west, "b", "b", "c", "d", "last");

    pair.clusters.heal();

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b", "c", "d", "last")));
    assertThat(unverified(pair.east)).containsExactly("x");
  }

  private static List<String> unverified(Site site) {
    return site.records(SIDE).stream()
        .filter(
            it -> new RecordHeaders(it.headers()).lastHeader("millrace.link.unverified") != null)
        .map(it -> Utils.utf8(it.value()))
        .toList();
  }

  /// In one leader epoch, offset 1 is `b` in the west and `x` in the restored east.
  private static LinkPair healReusedEpoch(String nextInWest) {
    var pair = reuseEpoch(COMPACTED);
    writeSegments(pair, pair.east, "x", "y", "z");
    writeSegments(pair, pair.west, nextInWest, "last");
    pair.clusters.heal();
    return pair;
  }

  private static LinkPair reuseEpoch(Map<String, String> settings) {
    var pair = new LinkPair(1).mirroring(settings);
    Runnable restore = LostHistoryScenes.backUp(pair, pair.east);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    pair.failOver();
    restore.run();
    return pair;
  }

  public static void aTailThatAbortedATransactionLeavesNoGapInACompactedLog() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    Runnable commit = new SiteAdmin(pair.clusters, pair.east).beginTransaction("shop", ORDERS, "b");
    pair.write(pair.east, "c");
    pair.runSeconds(3);
    pair.clusters.isolate(pair.east);
    commit.run();
    pair.failOver();
    pair.runSeconds(5);
    pair.clusters.roundTrip(pair.east, pair.west, 400);
    pair.clusters.heal();
    pair.await(pair.east, LinkState.MIRRORING);
    pair.clusters.isolate(pair.east);
    pair.east.apply(LinkOperations.FAILOVER, LINK);
    pair.await(pair.east, LinkState.FAILED_OVER);
    pair.write(pair.east, "d");

    pair.clusters.heal();

    pair.await(() -> pair.west.values(ORDERS).contains("d"));
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b", "c", "d");
  }

  public static void aTransactionThatBothClustersAbortedDoesNotEmptyACompactedLog() {
    var pair = new LinkPair(1).mirroring(Map.of("cleanup.policy", "compact"));
    new SiteAdmin(pair.clusters, pair.east).beginTransaction("shop", ORDERS, "open");
    pair.runSeconds(3);
    pair.clusters.isolate(pair.east);
    pair.failOver();
    pair.write(pair.west, "b");
    pair.restartLeader(pair.east);
    pair.clusters.roundTrip(pair.east, pair.west, 400);

    pair.clusters.heal();

    pair.await(() -> {
      List<String> values = pair.east.values(ORDERS);
      assertThat(values).startsWith("a");
      return values.contains("b");
    });
  }

  private static void writeSegments(LinkPair pair, Site site, String... values) {
    for (String value : values) {
      pair.write(site, value);
      pair.runSeconds(3);
    }
  }

  private static int leaderEpoch(Site site) {
    return site.leaderReplica(ORDERS).leaderEpoch();
  }

  /// @return the values in a side topic that had these records before
  private static List<String> healWith(SimpleRecord... records) {
    var pair = divergeWith(records);
    pair.clusters.heal();
    pair.awaitEqual(ORDERS);
    return pair.east.values(SIDE);
  }

  private static LinkPair divergeWith(SimpleRecord... records) {
    var pair = new LinkPair(1).mirroring(Map.of());
    diverge(pair);
    pair.east.createTopic(
        SIDE.topic(),
        1,
        Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));
    pair.write(pair.east, SIDE, MemoryRecords.withRecords(Compression.NONE, records));
    return pair;
  }

  /// The member of a share group postpones the truncation.
  private static void changeBeforeTruncation(Consumer<SiteAdmin> change) {
    var pair = SwitchScenes.withShareGroups();
    var east = new SiteAdmin(pair.clusters, pair.east);
    diverge(pair);
    east.setShareStart("jobs", ORDERS, 3);
    east.shareHeartbeats("jobs", "orders", 0);
    pair.clusters.heal();
    pair.await(() -> String.valueOf(pair.status(pair.east)).contains("Stop its consumers"));

    change.accept(east);
    east.shareHeartbeats("jobs", "orders", -1);

    assertThat(pair.heal().records()).isEqualTo(3);
    assertThat(pair.east.records(SIDE))
        .map(it -> new SimpleRecord(0, it.key(), it.value(), it.headers()))
        .containsExactly(saved(1, "x"), saved(2, "y"), saved(3, "z"));
  }

  private static void diverge(LinkPair pair) {
    pair.clusters.isolate(pair.east);
    List.of("x", "y", "z").forEach(value -> pair.write(pair.east, value));
    pair.failOver();
    pair.write(pair.west, "b");
  }

  /// In the format of all releases.
  private static SimpleRecord saved(long offset, String value) {
    var headers =
        new RecordHeaders()
            .add("millrace.link.offset", Utils.utf8(Long.toString(offset)))
            .add("millrace.link.leader.epoch", Utils.utf8("0"))
            .add("millrace.link.producer.id", Utils.utf8("-1"))
            .add("millrace.link.transaction", Utils.utf8("none"));
    return new SimpleRecord(0, Utils.utf8(value), Utils.utf8(value), headers.toArray());
  }
}
