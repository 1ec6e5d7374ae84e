package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static io.millrace.simulation.scene.LinkSecurityScenes.USER;
import static io.millrace.simulation.scene.LinkSecurityScenes.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.tier.TieredWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/// Links of compacted and tiered topics.
public final class LinkStorageScenes {
  static final Map<String, String> COMPACTED =
      Map.of(
          "cleanup.policy",
          "compact",
          "segment.ms",
          "500",
          "delete.retention.ms",
          "1000",
          "min.cleanable.dirty.ratio",
          "0");

  private LinkStorageScenes() {}

  public static void aMirrorThatMissedATombstoneCopiesAgain() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(
        pair,
        () ->
            pair.east.records(ORDERS).stream()
                .noneMatch(record -> Utils.utf8(record.key()).equals("a")));

    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.values(ORDERS)).doesNotContain("a");
  }

  public static void aMissedTombstoneIsDetectedAfterTheSourceHasStoppedCompacting() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.west.leader(ORDERS).kill();
    overwrite(pair, null);
    writeUntil(pair, () -> pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    stopCompacting(pair, pair.east);
    pair.clusters.start();
    pair.runSeconds(15);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    List<String> warnings = pair.west.read(LinkOperations.RESUME, LINK).warnings();

    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.values(ORDERS)).doesNotContain("a");
    assertThat(warnings).anyMatch(it -> it.contains("copied again: orders"));
  }

  public static void aMirrorDoesNotCompactByAnOutdatedSetting() {
    var pair = LinkSecurityScenes.secured();
    var east = new SiteAdmin(pair.clusters, pair.east);
    new TreeMap<>(COMPACTED).forEach((key, value) -> east.set("orders", key, value));
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.READ);
    var describe = grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS);
    pair.write(pair.east, "a");
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.awaitEqual(ORDERS);
    // Records continue to arrive, and settings do not.
    LinkSecurityScenes.revoke(pair.east, describe);
    assertThat(east.set("orders", "cleanup.policy", "delete")).isEqualTo(Errors.NONE);
    writeUntil(pair, () -> pair.east.values(ORDERS).size() > 20);
    pair.restartLeader(pair.west);
    pair.runSeconds(20);

    assertThat(pair.west.values(ORDERS)).isEqualTo(pair.east.values(ORDERS));
  }

  public static void allReplicasOfAMirrorCompactByAConfirmedSetting() {
    var pair = new LinkPair(3).mirroring(COMPACTED);
    writeUntil(
        pair,
        () ->
            pair.west.cluster.nodes().stream()
                .map(node -> node.assembly().hosted().partition(ORDERS).hosted().log())
                .allMatch(log -> log.compactable().compactedBelow() > 3));
    assertThat(pair.west.records(ORDERS)).map(Record::offset).contains(0L).doesNotContain(1L);
  }

  public static void aFailoverOrDeletionDuringANewCopyNeedsConsent() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(pair, () -> pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    pair.clusters.roundTrip(pair.east, pair.west, 400);
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.await(() -> pair.west.leaderReplica(ORDERS).logEndOffset() == 0);
    pair.clusters.isolate(pair.east);
    pair.restartLeader(pair.west);

    assertThatThrownBy(pair::failOver).hasMessageContaining("--accept loses-records");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.DELETE, LINK))
        .hasMessageContaining("--accept loses-records");

    pair.heal();
    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.read(LinkOperations.DELETE, LINK).review().requiredConsent()).isEmpty();
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).review().requiredConsent()).isEmpty();
  }

  public static void aRunningCopyThatFallsBehindItsTombstonesIsReported() {
    var pair =
        new LinkPair(1)
            .mirroring(
                Map.of(
                    "cleanup.policy",
                    "compact",
                    "delete.retention.ms",
                    "30000",
                    "segment.ms",
                    "100",
                    "min.compaction.lag.ms",
                    "3600000"));
    pair.runSeconds(1);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    for (int index = 0; index < 70; index++) {
      pair.write(pair.east, "key " + index);
      pair.runSeconds(1);
    }
    // A response has the records of one segment, so the copy takes several round trips.
    pair.clusters.roundTrip(pair.east, pair.west, 1_000);
    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.awaitProblem(pair.west, "may keep deleted keys");
    pair.await(() -> pair.status(pair.west).problems().isEmpty());
  }

  public static void aReplicaThatWasOfflineAlsoCopiesAgain() {
    var pair = new LinkPair(3).mirroring(COMPACTED);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    SimulatedNode offline = pair.west.leader(ORDERS);
    offline.kill();
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(pair, () -> pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.await(() -> pair.west.values(ORDERS).contains("filler"));

    pair.clusters.start();

    restartUntilLeader(pair, pair.west, offline);
    assertThat(pair.west.values(ORDERS)).contains("filler").doesNotContain("a");
  }

  public static void aShortOutageKeepsACompactedMirrorWithOldRecords() {
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.put("delete.retention.ms", "20000");
    var pair = new LinkPair(1).mirroring(settings);
    var west = new SiteAdmin(pair.clusters, pair.west);
    west.commit("local", ORDERS, 1);
    pair.runSeconds(25);
    pair.west.leader(ORDERS).kill();
    writeUntil(pair, () -> pair.east.records(ORDERS).get(1).offset() > 1);

    pair.clusters.start();

    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    pair.await(() -> west.committed("local") == 1);
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).warnings())
        .noneMatch(it -> it.contains("compacted"));
  }

  public static void aLongOutageEmptiesACompactedMirrorOnlyOnRequest() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    var west = new SiteAdmin(pair.clusters, pair.west);
    west.commit("local", ORDERS, 1);
    pair.west.leader(ORDERS).kill();
    overwrite(pair, null);
    writeUntil(pair, () -> pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    pair.clusters.start();

    pair.await(() -> String.valueOf(pair.status(pair.west)).contains("Pause and resume"));
    assertThat(pair.west.values(ORDERS)).containsExactly("a");
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).warnings())
        .anyMatch(it -> it.contains("compacted"));
    pair.west.apply(LinkOperations.PAUSE, LINK);
    assertThat(pair.west.read(LinkOperations.RESUME, LINK).warnings())
        .anyMatch(it -> it.contains("copied again: orders"));
    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.values(ORDERS)).doesNotContain("a");
    assertThat(west.committed("local")).isZero();
  }

  public static void healingRestoresAValueThatTheTailHadReplaced() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    overwrite(pair, "newer");
    writeUntil(pair, () -> !pair.east.values(ORDERS).contains("a"));
    pair.failOver();

    pair.heal();

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
    pair.runSeconds(15);
    assertThat(pair.status(pair.east).problems()).isEmpty();
  }

  public static void healingRestoresAValueThatAnUndoneTransactionHadReplaced() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    Runnable commit = new SiteAdmin(pair.clusters, pair.east).beginTransaction("shop", ORDERS, "a");
    pair.awaitEqual(ORDERS);
    pair.runSeconds(1);
    pair.clusters.isolate(pair.east);
    commit.run();
    pair.await(() -> pair.east.records(ORDERS).getFirst().offset() == 1);
    pair.failOver();
    // If the new primary compacted the aborted record, that gap alone would cause a new copy.
    new SiteAdmin(pair.clusters, pair.west)
        .set("orders", "min.compaction.lag.ms", "3600000")
        .maybeThrow();

    pair.heal();

    pair.await(
        () -> pair.east.records(ORDERS).stream().map(Record::offset).toList().equals(List.of(0L)));
  }

  public static void aReplicaThatMissedTheHealingAndTheFailbackRestoresItsValues() {
    var pair = new LinkPair(3).mirroring(COMPACTED);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    overwrite(pair, "newer");
    writeUntil(pair, () -> !pair.east.values(ORDERS).contains("a"));
    SimulatedNode offline = pair.east.leader(ORDERS);
    offline.kill();
    pair.failOver();
    pair.heal();
    pair.reverseTo(pair.east);

    pair.clusters.start();
    restartUntilLeader(pair, pair.east, offline);

    assertThat(pair.east.values(ORDERS)).containsExactly("a", "b");
  }

  public static void aReplicaThatMissedTheHealingKeepsNoTailInACompactedGap() {
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.put("delete.retention.ms", "3600000");
    var pair = new LinkPair(3).mirroring(settings);
    pair.runSeconds(1);
    pair.clusters.isolate(pair.east);
    List.of("x", "y", "z").forEach(value -> pair.write(pair.east, value));
    SimulatedNode offline = pair.east.leader(ORDERS);
    offline.kill();
    pair.failOver();
    for (String value : List.of("twice", "twice", "last")) {
      pair.write(pair.west, value);
      pair.runSeconds(2);
    }
    pair.heal();

    pair.clusters.start();
    restartUntilLeader(pair, pair.east, offline);

    assertThat(pair.east.values(ORDERS)).containsExactly("a", "twice", "last");
  }

  public static void aCommitIsReportedAfterTheNewPrimaryHasCompactedItsAbortedCopy() {
    healAfterCompaction("1000", "compact");
    healAfterCompaction("3600000", "compact");
  }

  public static void aCommitIsReportedAfterTheNewPrimaryHasStoppedCompacting() {
    healAfterCompaction("3600000", "delete");
  }

  private static void healAfterCompaction(String markerRetentionMs, String finalPolicy) {
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.put("delete.retention.ms", markerRetentionMs);
    var pair = new LinkPair(1).mirroring(settings);
    var east = new SiteAdmin(pair.clusters, pair.east);
    east.beginTransaction("shop", ORDERS, "kept").run();
    pair.await(() -> pair.west.values(ORDERS).contains("kept"));
    Runnable commit = east.beginTransaction("shop", ORDERS, "committed");
    east.beginTransaction("abandoned", ORDERS, "never");
    pair.write(pair.east, "last common record");
    pair.runSeconds(1);
    pair.clusters.isolate(pair.east);
    commit.run();
    pair.failOver();
    pair.write(pair.west, "first");
    for (int second = 0; second < 20; second++) {
      pair.write(pair.west, "filler");
      pair.runSeconds(1);
    }
    assertThat(new SiteAdmin(pair.clusters, pair.west).set("orders", "cleanup.policy", finalPolicy))
        .isEqualTo(Errors.NONE);

    assertThat(pair.heal().records()).isEqualTo(1);

    assertThat(pair.east.values(new TopicPartition("orders.diverged", 0)))
        .containsExactly("committed");
  }

  public static void remoteSegmentsAreMirroredAndATieredTailIsSaved() {
    var pair = tiered(1, name -> "file:/" + name);
    pair.east.createTopic(
        "orders",
        1,
        Map.of("remote.storage.enable", "true", "segment.ms", "500", "local.retention.ms", "500"));
    pair.write(pair.east, "a");
    writeUntil(pair, () -> localStart(pair.east) > 1);
    pair.west.apply(LinkOperations.CREATE, SPEC);
    List<String> kept = new ArrayList<>(values(pair, pair.east));
    pair.await(() -> localStart(pair.west) > 0 && values(pair, pair.west).equals(kept));

    pair.clusters.isolate(pair.east);
    writeUntil(pair, () -> localStart(pair.east) > kept.size() + 1);
    long tail = pair.east.leaderReplica(ORDERS).logEndOffset() - kept.size();
    pair.failOver();
    pair.write(pair.west, "b");
    kept.add("b");

    assertThat(pair.heal().tails()).map(SavedTail::records).containsExactly(tail);
    pair.await(() -> localStart(pair.east) == kept.size());
    assertThat(values(pair, pair.east)).isEqualTo(kept);
  }

  public static void aCompactedTieredFormerPrimaryIsCopiedAgain() {
    var pair = compactedAndTiered(new Bucket(_ -> {}));
    pair.clusters.isolate(pair.east);
    overwrite(pair, "newer");
    writeUntil(pair, () -> isCompactedAway(pair, "a"));
    pair.failOver();

    pair.heal();

    assertThat(pair.east.values(new TopicPartition("orders.diverged", 0))).contains("newer");
    pair.reverseTo(pair.east);
    long end = pair.east.leaderReplica(ORDERS).logEndOffset();
    writeUntil(pair, () -> localStart(pair.east) > end);
    pair.restartLeader(pair.east);
    pair.await(() -> pair.east.values(ORDERS).contains("filler"));
    assertThat(pair.east.values(ORDERS)).contains("a").doesNotContain("newer");
  }

  public static void aTieredMirrorThatMissedATombstoneCopiesAgain() {
    var bucket = new Bucket(_ -> {});
    var pair = compactedAndTiered(bucket);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(
        pair,
        () ->
            isCompactedAway(pair, "a")
                && pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    long end = pair.east.leaderReplica(ORDERS).logEndOffset();
    // A new upload could hide the outdated segments by covering their offsets.
    var west = new SiteAdmin(pair.clusters, pair.west);
    assertThat(west.set("orders", "local.retention.ms", "-2")).isEqualTo(Errors.NONE);
    assertThat(west.set("orders", "remote.log.copy.disable", "true")).isEqualTo(Errors.NONE);
    assertThat(bucket.below("segments/")).isNotEmpty();

    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.await(() -> pair.west.leaderReplica(ORDERS).highWatermark() == end);
    pair.runSeconds(3);
    assertThat(pair.west.leaderReplica(ORDERS).remoteLog().lastOffset()).isEqualTo(-1);
    pair.await(() -> bucket.below("segments/").isEmpty());
    west.set("orders", "remote.log.copy.disable", "false");
    west.set("orders", "local.retention.ms", "500");
    writeUntil(pair, () -> localStart(pair.west) > end);
    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.values(ORDERS)).doesNotContain("a");
  }

  /// Both clusters have the value `a` only in remote storage.
  private static LinkPair compactedAndTiered(Bucket west) {
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.putAll(Map.of("remote.storage.enable", "true", "local.retention.ms", "500"));
    settings.put("file.delete.delay.ms", "1000");
    var pair = tiered(3, name -> "file:/" + name, new Bucket(_ -> {}), west).mirroring(settings);
    writeUntil(pair, () -> localStart(pair.east) > 1 && localStart(pair.west) > 1);
    return pair;
  }

  private static boolean isCompactedAway(LinkPair pair, String value) {
    List<Record> records = new ArrayList<>();
    pair.await(() -> records.addAll(pair.east.records(ORDERS)));
    return records.stream().noneMatch(it -> it.hasValue() && Utils.utf8(it.value()).equals(value));
  }

  public static void aSharedBucketIsRefused() {
    var pair = tiered(1, name -> name.equals("east") ? "file:/shared" : "file:///shared/");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC))
        .hasMessageContaining("same tier.store");
  }

  static LinkPair tiered(int nodes, UnaryOperator<String> store) {
    return tiered(nodes, store, new Bucket(_ -> {}), new Bucket(_ -> {}));
  }

  static LinkPair tiered(int nodes, UnaryOperator<String> store, Bucket east, Bucket west) {
    var clusters =
        new LinkedClusters(
            2,
            Scenario.parse("faults=none nodes=" + nodes),
            name -> {
              Map<String, String> settings = new TreeMap<>(TieredWork.SETTINGS);
              settings.put("tier.store", store.apply(name));
              return settings;
            },
            List.of("east", "west"));

    clusters.objectStores(node -> node.startsWith("east") ? east : west);
    return new LinkPair(clusters);
  }

  private static List<String> values(LinkPair pair, Site site) {
    pair.await(() -> site.values(ORDERS).size() == site.leaderReplica(ORDERS).highWatermark());
    return site.values(ORDERS);
  }

  static void restartUntilLeader(LinkPair pair, Site site, SimulatedNode node) {
    pair.await(() -> {
      pair.runSeconds(3);
      pair.restartLeader(site);
      return site.leader(ORDERS) == node;
    });
  }

  static void stopCompacting(LinkPair pair, Site site) {
    new SiteAdmin(pair.clusters, site).set("orders", "cleanup.policy", "delete").maybeThrow();
  }

  static long localStart(Site site) {
    return site.leaderReplica(ORDERS).hosted().log().localStartOffset();
  }

  static void overwrite(LinkPair pair, String value) {
    pair.write(
        pair.east, ORDERS, MemoryRecords.withRecords(Compression.NONE, pair.record("a", value)));
  }

  static void writeUntil(LinkPair pair, BooleanSupplier condition) {
    pair.await(() -> {
      pair.write(pair.east, "filler");
      pair.runSeconds(1);
      return condition.getAsBoolean();
    });
  }
}
