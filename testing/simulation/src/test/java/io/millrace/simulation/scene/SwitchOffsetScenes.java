package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static io.millrace.simulation.scene.LinkSecurityScenes.USER;
import static io.millrace.simulation.scene.LinkSecurityScenes.grant;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.state.Promotions;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// A promoted partition whose log no longer shows where mirroring ended.
public final class SwitchOffsetScenes {

  private SwitchOffsetScenes() {}

  public static void aLateWriteIsReportedAfterTheSwitchOffsetIsDeleted() {
    LinkPair pair = promotedWithoutFencing();
    pair.write(pair.east, "late");

    deleteSwitchOffsetAndRestart(pair);

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("offsets 1 to 1 were not mirrored"));
    pair.awaitProblem(pair.west, "has 1 offset(s) that were not mirrored");
  }

  public static void aSwitchOffsetThatWasNeverRecordedIsUnknown() {
    LinkPair pair = promotedWithoutFencing();
    pair.write(pair.east, "late");
    deleteSwitchOffsetAndRestart(pair);

    removeRecordedOffsets(pair);

    assertThat(switchOffsets(pair)).containsOnlyNulls();
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("The loss is unknown") && it.contains("orders-0"));
    pair.awaitProblem(pair.west, "the switch offset of 1 partition(s) is unknown");
  }

  public static void aCopyOfAFormerlyCompactedLogDoesNotShowTheSwitchOffset() {
    var pair = new LinkPair(3).mirroring(LinkStorageScenes.COMPACTED);
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    SimulatedNode offline = pair.west.leader(ORDERS);
    offline.kill();
    pair.runSeconds(2);
    compactSwitchOffset(pair);
    LinkStorageScenes.stopCompacting(pair, pair.west);
    pair.clusters.start();
    LinkStorageScenes.restartUntilLeader(pair, pair.west, offline);
    pair.runSeconds(1);
    assertThat(switchOffsets(pair)).containsExactly(1L);

    removeRecordedOffsets(pair);

    assertThat(switchOffsets(pair)).containsOnlyNulls();
  }

  public static void aTailIsFoundAlthoughTheSourcesLeaderNeverHadItsOffsets() {
    Map<String, String> settings = new TreeMap<>(LinkStorageScenes.COMPACTED);
    settings.put("delete.retention.ms", "3600000");
    var pair = new LinkPair(3).mirroring(settings);
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();
    SimulatedNode offline = pair.west.leader(ORDERS);
    offline.kill();
    pair.runSeconds(2);
    compactSwitchOffset(pair);
    pair.clusters.start();
    LinkStorageScenes.restartUntilLeader(pair, pair.west, offline);

    assertThat(pair.heal().records()).isEqualTo(1);
    assertThat(pair.east.values(ORDERS)).doesNotContain("tail");
  }

  public static void aCompactedLogWithItsLastMirroredBatchShowsTheSwitchOffset() {
    var pair = new LinkPair(1).mirroring(LinkStorageScenes.COMPACTED);
    pair.reverseTo(pair.west);
    compactSwitchOffset(pair);
    pair.restartLeader(pair.west);

    removeRecordedOffsets(pair);

    assertThat(switchOffsets(pair)).containsExactly(1L);
  }

  public static void leadersRecordMissingSwitchOffsets() {
    var pair = new LinkPair(3).mirroring(Map.of());
    var west = new SiteAdmin(pair.clusters, pair.west);
    var added = new TopicPartition("orders", 1);
    pair.reverseTo(pair.west);
    west.addPartitions("orders", 2).maybeThrow();
    pair.runSeconds(2);

    removeRecordedOffsets(pair);
    pair.west.produce(added, "local").maybeThrow();
    west.deleteRecords(added, 1).maybeThrow();
    deleteSwitchOffsetAndRestart(pair);

    assertThat(switchOffsets(pair)).containsExactly(1L, 0L);
    west.deleteTopic("orders");
    pair.await(() -> TableRegistry.PROMOTIONS.isEmpty(pair.west.cluster.image()));
  }

  public static void theFirstLeaderCorrectsARecordedSwitchOffset() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);
    LinkedTopic topic = LinkedTopic.of(pair.west.cluster.image(), "orders");

    for (long wrong : List.of(0L, 2L)) {
      new SiteAdmin(pair.clusters, pair.west)
          .sendToController(
              Promotions.store(pair.west.cluster.image(), topic, Map.of(0, wrong)).toRequest());
      pair.runSeconds(2);

      assertThat(Promotions.offsets(pair.west.cluster.image(), topic)).isEqualTo(Map.of(0, 1L));
    }
  }

  public static void eachPromotionOfAnEmptyLogHasItsOwnSwitchOffset() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);
    pair.await(pair.east, LinkState.MIRRORING);
    deleteSwitchOffsetAndRestart(pair);
    pair.reverseTo(pair.east);
    pair.await(pair.west, LinkState.MIRRORING);
    pair.runSeconds(3);

    pair.reverseTo(pair.west);

    assertThat(switchOffsets(pair)).containsExactly(2L);
  }

  public static void theSwitchOffsetProtectsALocalTransactionAfterTheLinkIsDeleted() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var west = new SiteAdmin(pair.clusters, pair.west);
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    pair.west.apply(LinkOperations.DELETE, LINK);
    west.beginTransaction("long", ORDERS, "deleted");
    west.deleteRecords(ORDERS, 2).maybeThrow();

    pair.restartLeader(pair.west);
    pair.runSeconds(2);

    assertThat(pair.west.batches(ORDERS)).as("markers").isEmpty();
  }

  /// The switch offset is 1.
  private static LinkPair promotedWithoutFencing() {
    LinkPair pair = LinkSecurityScenes.secured();
    pair.write(pair.east, "a");
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    return pair;
  }

  private static void compactSwitchOffset(LinkPair pair) {
    pair.await(() -> {
      pair.write(pair.west, "local");
      pair.runSeconds(1);
      return pair.west.records(ORDERS).get(1).offset() > 1;
    });
  }

  private static void deleteSwitchOffsetAndRestart(LinkPair pair) {
    pair.write(pair.west, "local");
    pair.runSeconds(1);
    new SiteAdmin(pair.clusters, pair.west).deleteRecords(ORDERS, 2).maybeThrow();
    pair.west.cluster.nodes().forEach(SimulatedNode::kill);
    pair.runSeconds(1);
    pair.clusters.start();
    pair.await(() -> pair.status(pair.west).writable());
    pair.runSeconds(3);
  }

  /// As after a promotion by an earlier release.
  private static void removeRecordedOffsets(LinkPair pair) {
    var west = new SiteAdmin(pair.clusters, pair.west);
    MetadataTable.of(TableRegistry.PROMOTIONS, Codec.STRING, Codec.STRING)
        .replaceAll(pair.west.cluster.image(), Map.of())
        .forEach(put -> {
          var removal = LinkUpdate.of(put).toRequest();
          // Only the active controller accepts it.
          pair.west.cluster.nodes().forEach(node -> west.sendToController(node.name(), removal));
        });
    pair.runSeconds(3);
  }

  private static List<Long> switchOffsets(LinkPair pair) {
    return pair.status(pair.west).topics().getFirst().partitions().stream()
        .map(LinkedPartitionStatus::switchOffset)
        .toList();
  }
}
