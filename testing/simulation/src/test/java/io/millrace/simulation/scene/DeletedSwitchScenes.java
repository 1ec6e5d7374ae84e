package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkSpec;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A trim, retention or compaction removes the records at the switch before the healing. Offset 0
/// is mirrored, and the former primary's tail is `x, y`.
public final class DeletedSwitchScenes {
  private static final TopicPartition SIDE = new TopicPartition("orders.diverged", 0);

  private DeletedSwitchScenes() {}

  /// Up to the switch, into the tail's offsets, to their end, and beyond.
  public static void onlyTheTailIsSavedAfterTheNewPrimaryHasTrimmed() {
    for (int start = 1; start <= 4; start++) {
      LinkPair pair = diverged();
      List.of("b", "c", "d", "e").forEach(value -> pair.write(pair.west, value));
      trim(pair, pair.west, start);

      LinkReport report = pair.heal();

      assertThat(report.records()).as("trimmed to %s", start).isEqualTo(2);
      assertThat(report.tails()).map(SavedTail::fromOffset).containsExactly(1L);
      assertThat(pair.east.values(SIDE)).containsExactly("x", "y");
      pair.await(() -> pair.east.values(ORDERS).equals(pair.west.values(ORDERS)));
    }
  }

  public static void aFormerPrimaryWithoutATailSavesNothingAfterATrim() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.failOver();
    List.of("b", "c").forEach(value -> pair.write(pair.west, value));
    trim(pair, pair.west, 2);

    assertThat(pair.heal().tails()).isEmpty();
  }

  public static void aTailThatRetentionHasRemovedIsAGap() {
    LinkPair pair = diverged();
    new SiteAdmin(pair.clusters, pair.east).set("orders", "retention.ms", "1").maybeThrow();
    pair.await(() -> pair.east.leaderReplica(ORDERS).logStartOffset() == 3);

    assertThat(healWithGap(pair).gaps())
        .map(LinkGap::fromOffset, LinkGap::toOffset)
        .containsExactly(tuple(1L, 3L));
  }

  /// Both logs are empty at the same offset, so the mirror finds nothing to repair.
  public static void aTailIsAGapAfterBothClustersHaveTrimmed() {
    LinkPair pair = diverged();
    List.of("b", "c").forEach(value -> pair.write(pair.west, value));
    trim(pair, pair.west, 3);
    trim(pair, pair.east, 3);

    assertThat(healWithGap(pair).gaps()).map(LinkGap::offsets).containsExactly(2L);
  }

  public static void withoutASwitchOffsetTheLossIsUnknownAfterATrim() {
    LinkPair pair = diverged();
    removeSwitchOffsets(pair);
    List.of("b", "c").forEach(value -> pair.write(pair.west, value));
    trim(pair, pair.west, 2);

    pair.clusters.heal();

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("c")));
    LinkReport report = pair.west.read(LinkOperations.REPORT, LINK);
    assertThat(report.pending()).anyMatch(it -> it.contains("which ones diverged"));
    assertThat(report.records()).isOne();
    assertThat(pair.east.values(SIDE)).containsExactly("a", "x", "y");
    new SiteAdmin(pair.clusters, pair.east).deleteTopic(SIDE.topic());
    pair.heal();
  }

  public static void withoutASwitchOffsetTheLeaderEpochsShowADeletedTail() {
    LinkPair pair = diverged();
    removeSwitchOffsets(pair);
    trim(pair, pair.east, 3);

    assertThat(healWithGap(pair).gaps()).map(LinkGap::offsets).containsExactly(2L);
  }

  /// The healed source has no batch at the offsets 1 and 2, so its first epoch seems to end at 3.
  public static void aSecondMirrorDropsATailAtOffsetsThatItsSourceHasCompacted() {
    var pair = new LinkPair(new LinkedClusters(2, 1, Map.of(), "east", "west", "north"));
    Site north = pair.clusters.site("north");
    pair.mirroring(
        Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0"));
    north.apply(LinkOperations.CREATE, LinkSpec.of("second", "east", List.of()));
    pair.west.apply(LinkOperations.PAUSE, LINK);
    List.of("x", "y").forEach(value -> pair.write(pair.east, value));
    pair.runSeconds(3);
    assertThat(north.values(ORDERS)).containsExactly("a", "x", "y");
    north.apply(LinkOperations.PAUSE, new LinkName("second"));
    pair.clusters.isolate(pair.east);
    pair.failOver();
    for (String value : List.of("b", "b", "b", "last")) {
      pair.write(pair.west, value);
      pair.runSeconds(3);
    }
    pair.heal();

    north.apply(LinkOperations.RESUME, new LinkName("second"));

    pair.await(() -> north.values(ORDERS).equals(List.of("a", "b", "last")));
    assertThat(north.values(SIDE)).containsExactly("x", "y");
  }

  private static LinkPair diverged() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    List.of("x", "y").forEach(value -> pair.write(pair.east, value));
    pair.failOver();
    return pair;
  }

  private static void trim(LinkPair pair, Site site, long offset) {
    new SiteAdmin(pair.clusters, site).deleteRecords(ORDERS, offset).maybeThrow();
  }

  /// As after a failover by a release without a ledger.
  private static void removeSwitchOffsets(LinkPair pair) {
    MetadataTable.of(TableRegistry.SWITCHES, Codec.STRING, Codec.STRING)
        .replaceAll(pair.west.cluster.image(), Map.of())
        .forEach(removal ->
            new SiteAdmin(pair.clusters, pair.west)
                .sendToController(LinkUpdate.of(removal).toRequest()));
  }

  /// The report is complete only once the gap is acknowledged.
  static LinkReport healWithGap(LinkPair pair) {
    pair.clusters.heal();
    pair.await(() ->
        pair.west.read(LinkOperations.REPORT, LINK).pending() instanceof List<String> pending
            && pending.size() == 1
            && pending.getFirst().contains("has gaps"));
    pair.east.apply(LinkOperations.RESUME, new LinkName(LINK.name(), List.of("loses-records")));
    return pair.heal();
  }
}
