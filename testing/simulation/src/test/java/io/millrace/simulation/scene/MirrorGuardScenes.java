package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.program.Step;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Clients' changes to a mirror, and group offsets in a truncated mirror.
public final class MirrorGuardScenes {
  private MirrorGuardScenes() {}

  public static void aMirrorRefusesPartitionsAndCopiedSettings() {
    var pair = mirroringWith("settings_exclude=segment.*");
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);

    assertThat(west.addPartitions("orders", 2)).isEqualTo(Errors.POLICY_VIOLATION);
    assertThat(west.set("orders", "cleanup.policy", "compact")).isEqualTo(Errors.POLICY_VIOLATION);
    assertThat(west.replaceSettings("orders", Map.of()).message())
        .contains("mirror of link dr", "retention.ms", "at the source");
    assertThat(
            west.replaceSettings("orders", Map.of("retention.ms", "-1", "min.insync.replicas", "1"))
                .error())
        .isEqualTo(Errors.NONE);
    assertThat(west.set("orders", "retention.ms", "-1")).isEqualTo(Errors.NONE);
    assertThat(west.set("orders", "segment.ms", "9000")).isEqualTo(Errors.NONE);

    east.replaceSettings("orders", Map.of("flush.ms", "7"));
    pair.runSeconds(7);
    assertThat(west.settings("orders"))
        .isEqualTo(Map.of("flush.ms", "7", "min.insync.replicas", "1", "segment.ms", "9000"));

    pair.reverseTo(pair.west);
    assertThat(west.addPartitions("orders", 2)).isEqualTo(Errors.NONE);
    assertThat(west.set("orders", "flush.ms", "8")).isEqualTo(Errors.NONE);
    assertThat(east.addPartitions("orders", 3)).isEqualTo(Errors.POLICY_VIOLATION);
    pair.east.apply(LinkOperations.DELETE, LINK);
    assertThat(east.set("orders", "flush.ms", "9")).isEqualTo(Errors.POLICY_VIOLATION);
  }

  public static void healingRewindsAllGroupsOnceDespiteCrashes() {
    var pair = mirroringWith("groups_exclude=excluded");
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    diverge(pair);
    List<String> groups = List.of("outage", "excluded", "moved");
    groups.forEach(group -> east.commit(group, ORDERS, 3));
    east.commit("behind", ORDERS, 0);
    west.commit("moved", ORDERS, 4);

    pair.clusters.heal();
    pair.await(() -> !SideTopicSaver.saved(pair.east.cluster.image(), LINK.name()).isEmpty());
    crashEast(pair);
    pair.await(() -> pair.east.leaderReplica(ORDERS).logEndOffset() != 3);
    crashEast(pair);
    pair.awaitEqual(ORDERS);
    pair.await(() -> east.committed("moved") == 4);
    assertThat(groups).map(east::committed).containsExactly(1L, 1L, 4L);

    east.commit("excluded", ORDERS, 3);
    crashEast(pair);
    pair.runSeconds(3);
    pair.reverseTo(pair.east);
    assertThat(groups).map(east::committed).containsExactly(1L, 3L, 4L);
    assertThat(east.committed("behind")).isZero();
  }

  public static void healingRemovesTheMembersOfRewoundGroups() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    diverge(pair);
    east.commit("consumer", ORDERS, 3);
    east.commit("classic", ORDERS, 3);
    east.commit("behind", ORDERS, 1);
    List<SiteMember> members =
        List.of(
            SiteMember.join(pair.east, "consumer", 3),
            SiteMember.joinClassic(pair.east, "classic", 3),
            SiteMember.join(pair.east, "behind", 1));
    assertThat(members).map(SiteMember::commit).containsOnly(Errors.NONE);

    pair.heal();

    assertThat(members)
        .map(SiteMember::commit)
        .containsExactly(Errors.UNKNOWN_MEMBER_ID, Errors.UNKNOWN_MEMBER_ID, Errors.NONE);
    assertThat(members).map(it -> east.committed(it.group())).containsOnly(1L);
  }

  public static void aRewoundGroupDoesNotReadTheTailAgain() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    diverge(pair);
    east.commit("view", ORDERS, 3);
    Partition orders = pair.east.leaderReplica(ORDERS);
    int shard = Utils.abs("view".hashCode()) % 3;
    Partition offsets =
        pair.east.leaderReplica(new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard));
    long beforeRewind = offsets.logEndOffset();

    pair.clusters.heal();
    pair.clusters.world.runUntil(() -> offsets.logEndOffset() > beforeRewind, 30 * Step.SECOND);

    assertThat(orders.logEndOffset()).as("not truncated yet").isEqualTo(3);
    assertThat(readableBytes(orders, 0)).isPositive();
    assertThat(readableBytes(orders, 1)).isZero();
    pair.awaitEqual(ORDERS);
    assertThat(east.committed("view")).isEqualTo(1);
  }

  /// A request over the network would arrive after the truncation.
  private static int readableBytes(Partition partition, long offset) {
    var request = new ReadRequest();
    request.fetchOffset = offset;
    request.maxBytes = 1 << 20;
    var result = new ReadResult();
    partition.read(request, result);
    int bytes = result.bytes();
    result.release();
    return bytes;
  }

  public static void aReportIsIncompleteWhileTheFormerPrimaryHasNoLink() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);

    pair.east.apply(LinkOperations.DELETE, LINK);

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .singleElement()
        .asString()
        .contains("deleted the link");
    pair.east.apply(LinkOperations.CREATE, LinkSpec.of(LINK.name(), "west", List.of()));
    assertThat(pair.heal().records()).isZero();
  }

  public static void healingRewindsAShareGroupWhenItsMembersHaveLeft() {
    var pair = SwitchScenes.withShareGroups();
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    diverge(pair);
    east.setShareStart("jobs", ORDERS, 3);
    east.shareHeartbeats("jobs", "orders", 0);
    west.setShareStart("moved", ORDERS, 2);

    pair.clusters.heal();
    pair.await(() -> String.valueOf(pair.status(pair.east)).contains("jobs. Stop its consumers"));
    pair.runSeconds(2);
    assertThat(east.shareStart("moved")).as("not copied into the diverged tail").isEqualTo(-1);
    east.shareHeartbeats("jobs", "orders", -1);

    pair.awaitEqual(ORDERS);
    assertThat(east.shareStart("jobs")).isEqualTo(1);
    pair.await(() -> east.shareStart("moved") == 2);
  }

  public static void healingDiscardsTheAcknowledgementsOfTruncatedRecords() {
    var pair = SwitchScenes.withShareGroups();
    diverge(pair);
    new SiteAdmin(pair.clusters, pair.east).setShareStart(ShareRequests.GROUP, ORDERS, 0);
    var worker = new SiteWorker(pair.east, ORDERS);
    assertThat(worker.fetch()).containsExactly("a", "x", "y");
    worker.accept(2);

    pair.heal();
    pair.reverseTo(pair.east);

    assertThat(new SiteWorker(pair.east, ORDERS).fetch()).containsExactly("a", "b", "c", "d");
  }

  public static void aShareGroupReceivesOnlyTheStableRecordsOfAMirror() {
    var pair = SwitchScenes.withShareGroups();
    new SiteAdmin(pair.clusters, pair.west).setShareStart(ShareRequests.GROUP, ORDERS, 0);
    Runnable commit = new SiteAdmin(pair.clusters, pair.east).beginTransaction("tx", ORDERS, "b");
    pair.awaitEqual(ORDERS);
    var worker = new SiteWorker(pair.west, ORDERS);
    pair.await(() -> pair.west.values(ORDERS).contains("a"));
    assertThat(worker.fetch()).containsExactly("a");

    commit.run();

    pair.await(() -> worker.fetch().contains("b"));
  }

  public static void aMirrorLeavesASourceLeaderThatIsCutOffFromItsCluster() {
    var pair = new LinkPair(3).mirroring(Map.of());
    pair.runSeconds(3);
    SimulatedNode former = pair.east.leader(ORDERS);
    for (SimulatedNode other : pair.east.cluster.nodes()) {
      if (other != former) {
        pair.clusters.world.network().link(former.name(), other.name()).cut();
        pair.clusters.world.network().link(other.name(), former.name()).cut();
      }
    }
    pair.await(() -> pair.east.leader(ORDERS) != former);
    pair.write(pair.east, "b");
    pair.runSeconds(3);
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
  }

  public static void anIdlePartitionStaysCurrentWhenItsLeaderEpochRises() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.runSeconds(1);

    new SiteAdmin(pair.clusters, pair.west).raiseMirrorEpoch(ORDERS, 100);
    pair.runSeconds(5);

    assertThat(pair.west.leaderReplica(ORDERS).leaderEpoch()).isEqualTo(100);
    assertThat(pair.status(pair.west).rpoMs()).isLessThan(2_000);
  }

  public static void aTopicThatTheNewPrimaryLacksStaysWritable() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.east.createTopic("other", 1, Map.of());
    pair.reverseTo(pair.west);
    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");

    pair.reverseTo(pair.east);

    pair.write(pair.west, "b");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .anyMatch(it -> it.contains("orders"));
  }

  public static void aGroupIsStillCopiedAfterTheSourceHasLostRecords() {
    var pair = new LinkPair(1).mirroring(Map.of("write.caching", "true"));
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    pair.await(() -> {
      pair.write(pair.east, "x".repeat(20_000));
      long end = pair.east.leaderReplica(ORDERS).logEndOffset();
      east.commit("copied", ORDERS, end);
      pair.await(() -> west.committed("copied") == end);
      west.commit("local", ORDERS, end);
      pair.east.leader(ORDERS).powerOff();
      pair.clusters.start();
      return pair.east.values(ORDERS).size() < end;
    });
    long kept = pair.east.values(ORDERS).size();

    List.of("b", "c", "d").forEach(value -> pair.write(pair.east, value));
    east.commit("copied", ORDERS, kept + 3);

    pair.await(() -> west.committed("copied") == kept + 3);
    assertThat(west.committed("local")).isEqualTo(kept);
  }

  private static LinkPair mirroringWith(String option) {
    var pair = new LinkPair(1);
    pair.east.createTopic("orders", 1, Map.of("retention.ms", "-1"));
    pair.write(pair.east, "a");
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=dr&remote=east&" + option));
    pair.awaitEqual(ORDERS);
    return pair;
  }

  /// The logs differ from offset 1, and end at 3 in the east and at 4 in the west.
  private static void diverge(LinkPair pair) {
    pair.clusters.isolate(pair.east);
    List.of("x", "y").forEach(value -> pair.write(pair.east, value));
    pair.failOver();
    List.of("b", "c", "d").forEach(value -> pair.write(pair.west, value));
  }

  private static void crashEast(LinkPair pair) {
    pair.east.cluster.nodes().getFirst().kill();
    pair.clusters.start();
  }
}
