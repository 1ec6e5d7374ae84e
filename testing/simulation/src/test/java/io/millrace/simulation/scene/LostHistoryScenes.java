package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkState;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.Site;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// A linked cluster has deleted the records that show a divergence, or is restored from a backup.
public final class LostHistoryScenes {
  private static final TopicPartition SIDE_TOPIC = new TopicPartition("orders.diverged", 0);

  private LostHistoryScenes() {}

  public static void aFormerPrimaryThatDeletedPartOfItsTailCopiesEverything() {
    healAfterDeletion(3, "a", "b", "c", "d", "e", "f");
  }

  public static void anEmptyFormerPrimaryCopiesALongerLog() {
    healAfterDeletion(4, "a", "b", "c", "d", "e", "f");
  }

  public static void anEmptyFormerPrimaryCopiesAShorterLog() {
    healAfterDeletion(4, "a", "b");
  }

  /// The former primary's tail has the offsets 1 to 3.
  private static void healAfterDeletion(long logStart, String... expected) {
    var pair = new LinkPair(3).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    assertThat(pair.east.produce(ORDERS, "x", "y", "z")).isEqualTo(Errors.NONE);
    assertThat(new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, logStart))
        .isEqualTo(Errors.NONE);
    pair.failOver();
    List.of(expected).subList(1, expected.length).forEach(value -> pair.write(pair.west, value));

    LinkReport report = DeletedSwitchScenes.healWithGap(pair);

    assertThat(report.records()).isEqualTo(4 - logStart);
    assertThat(report.gaps()).map(LinkGap::offsets).containsExactly(logStart - 1);

    pair.reverseTo(pair.east);
    pair.east.cluster.nodes().forEach(SimulatedNode::kill);
    pair.clusters.start();
    pair.runSeconds(3);
    assertThat(pair.east.cluster.nodes())
        .allMatch(node -> node.assembly().hosted().partition(ORDERS).logStartOffset() == 0);
    assertThat(pair.east.values(ORDERS)).containsExactly(expected);
    assertThat(pair.west.values(ORDERS)).containsExactly(expected);
  }

  public static void aRestoredSourceWithOtherRecordsStopsItsMirror() {
    var pair = rewriteHistory("x", "y", "z");

    pair.await(() -> String.valueOf(pair.status(pair.west)).contains("restore from a backup"));

    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b", "c");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.REVERSE, LINK))
        .hasMessageContaining("orders-0 is not being mirrored");
    pair.write(pair.east, "not fenced");
  }

  public static void aSourceThatReusesAnEpochAtALaterOffsetStopsItsMirror() {
    var pair = new LinkPair(1).mirroring(Map.of());
    Runnable restore = backUp(pair, pair.east);
    pair.restartLeader(pair.east);
    int epoch = pair.east.leaderReplica(ORDERS).leaderEpoch();
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    restore.run();
    pair.write(pair.east, "x");
    pair.restartLeader(pair.east);
    assertThat(pair.east.leaderReplica(ORDERS).leaderEpoch()).isEqualTo(epoch);
    pair.write(pair.east, "y");
    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.awaitProblem(pair.west, "other records in the same leader epoch");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
  }

  public static void aBatchThatSpansTheDivergenceIsSavedWhole() {
    var pair = rewriteHistory("x");

    pair.awaitEqual(ORDERS);

    assertThat(pair.west.values(SIDE_TOPIC)).containsExactly("b", "c");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("may have lost later ones"));
  }

  /// The mirror has the batch `b, c` at offset 1, and the source these values in the same epoch.
  private static LinkPair rewriteHistory(String... values) {
    var pair = new LinkPair(1).mirroring(Map.of());
    pauseAndRewriteHistory(pair, values);
    pair.west.apply(LinkOperations.RESUME, LINK);
    return pair;
  }

  static void pauseAndRewriteHistory(LinkPair pair, String... values) {
    Runnable restore = backUp(pair, pair.east);
    int epoch = pair.east.leaderReplica(ORDERS).leaderEpoch();
    assertThat(pair.east.produce(ORDERS, "b", "c")).isEqualTo(Errors.NONE);
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    restore.run();
    assertThat(pair.east.leaderReplica(ORDERS).leaderEpoch()).isEqualTo(epoch);
    assertThat(pair.east.produce(ORDERS, values)).isEqualTo(Errors.NONE);
  }

  public static void aFormerPrimaryThatLostTheSwitchIsReportedAndDemotedAgain() {
    var pair = new LinkPair(1).mirroring(Map.of());
    Runnable restore = backUp(pair, pair.east);
    pair.reverseTo(pair.west);
    pair.write(pair.west, "b");
    restore.run();
    pair.write(pair.east, "x");

    pair.await(() -> String.valueOf(pair.status(pair.west)).contains("accepts writes too"));
    pair.reverseTo(pair.west);

    pair.await(pair.east, LinkState.MIRRORING);
    pair.awaitEqual(ORDERS);
    assertThat(pair.east.values(SIDE_TOPIC)).containsExactly("x");
    acknowledgeRestore(pair);
  }

  public static void aRestoreIsReportedAlthoughNoMirroredRecordIsMissing() {
    var pair = new LinkPair(1).mirroring(Map.of());
    Runnable restore = backUp(pair, pair.east);
    pair.runSeconds(3);
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending()).isEmpty();
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "gone");
    pair.restartLeader(pair.west);
    pair.failOver();
    restore.run();
    // The restored metadata log grows beyond its former end.
    pair.runSeconds(30);
    pair.clusters.heal();
    pair.await(pair.west, LinkState.PRIMARY);
    acknowledgeRestore(pair);
  }

  public static void aNewPrimaryThatLostItsSwitchMakesTheLossUnknown() {
    var pair = new LinkPair(1).mirroring(Map.of());
    Runnable restore = backUp(pair, pair.west);
    pair.reverseTo(pair.west);
    pair.runSeconds(3);
    restore.run();
    pair.awaitProblem(pair.east, "was restored");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("after a restore"));
  }

  public static void metadataThatLostAFailoverGetsLeaderEpochsAboveItsLogs() {
    var pair = new LinkPair(1).mirroring(Map.of());
    SimulatedNode node = pair.west.leader(ORDERS);
    DiskSnapshot backup = node.machine().disk().snapshot();
    pair.clusters.isolate(pair.east);
    pair.failOver();
    pair.write(pair.west, "b");
    int written = pair.west.leaderReplica(ORDERS).leaderEpoch();
    pair.runSeconds(1);
    node.beforeNextStart(disk -> disk.restore(backup, Path.of("/data/__cluster_metadata-0")));
    pair.restartLeader(pair.west);
    assertThat(pair.west.leaderReplica(ORDERS).leaderEpoch()).isGreaterThan(written);
    pair.failOver();
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
  }

  private static void acknowledgeRestore(LinkPair pair) {
    pair.awaitProblem(pair.west, "--accept unknown");
    for (Site site : pair.clusters.sites()) {
      assertThat(site.read(LinkOperations.REPORT, LINK).pending())
          .anyMatch(it -> it.contains("was restored"));
    }
    pair.west.apply(LinkOperations.RESUME, new LinkName(LINK.name(), List.of("unknown")));
    pair.heal();
    pair.await(() -> pair.status(pair.west).problems().isEmpty());
  }

  public static void aFormerPrimaryThatReturnsShorterMakesTheLossUnknown() {
    var pair = new LinkPair(1).mirroring(Map.of());
    Runnable restore = backUp(pair, pair.east);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "gone");
    pair.failOver();
    restore.run();
    pair.clusters.heal();
    pair.await(pair.west, LinkState.PRIMARY);
    for (Site site : pair.clusters.sites()) {
      assertThat(site.read(LinkOperations.REPORT, LINK).pending())
          .anyMatch(it -> it.contains("unknown") && it.contains("orders-0"));
    }
  }

  /// @return restores the backup
  static Runnable backUp(LinkPair pair, Site site) {
    SimulatedNode node = site.cluster.nodes().getFirst();
    Path root = Path.of("/");
    Map<Path, byte[]> files = new TreeMap<>();
    node.beforeNextStart(disk -> disk.filesBelow(root).forEach(it -> files.put(it, disk.peek(it))));
    pair.restartLeader(site);
    return () -> {
      node.beforeNextStart(disk -> {
        for (String name : disk.list(root)) {
          disk.deleteTree(root.resolve(name));
        }
        for (var file : files.entrySet()) {
          disk.createDirectories(file.getKey().getParent());
          disk.replace(file.getKey(), file.getValue());
        }
      });
      pair.restartLeader(site);
    };
  }
}
