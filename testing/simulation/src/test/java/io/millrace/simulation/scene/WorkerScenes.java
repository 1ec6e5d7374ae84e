package io.millrace.simulation.scene;

import static io.millrace.admin.link.LinkOperations.CREATE;
import static io.millrace.admin.link.LinkOperations.FAILOVER;
import static io.millrace.admin.link.LinkOperations.PROMOTE;
import static io.millrace.admin.link.LinkOperations.REVERSE;
import static io.millrace.metadata.link.LinkedTopic.WORKER_CLIENT_ID;
import static io.millrace.simulation.scene.ActiveRegions.orders;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;

/// A change of owner fences the workers of a topic.
public final class WorkerScenes {
  private WorkerScenes() {}

  public static void aMeshRefusesWorkThatBeganBeforeASwitch() {
    refusesEarlierWork(new ActiveRegions(2, "eu", "us").mesh());
  }

  public static void aPlainLinkRefusesWorkThatBeganBeforeASwitch() {
    var it = new ActiveRegions(2, "eu", "us");
    it.clusters.site("us").apply(CREATE, LinkSpec.of("eu", "eu", List.of("eu.*")));
    it.runSeconds(4);
    refusesEarlierWork(it);
  }

  private static void refusesEarlierWork(ActiveRegions it) {
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.produce(orders(eu), "a", "b", "c");
    it.admin(eu).commit("billing", orders(eu), 1);
    var producer = it.admin(eu).initProducer("billing");

    it.move(REVERSE, eu, us);
    it.admin(us).commit("billing", orders(eu), 3);
    it.await(() -> it.committed(eu, "billing", eu) == 3);

    assertThat(sendOffset(eu, producer, orders(eu))).isEqualTo(Errors.ILLEGAL_GENERATION);
    assertThatThrownBy(() -> it.admin(eu).beginTransaction("other", orders(eu), "invoice"))
        .isInstanceOf(InvalidProducerEpochException.class);
    assertThat(eu.produce(orders(eu), "late")).isEqualTo(Errors.POLICY_VIOLATION);
    eu.createTopic("local", 1, Map.of());
    assertThat(sendOffset(eu, producer, new TopicPartition("local", 0))).isEqualTo(Errors.NONE);

    it.move(REVERSE, eu, eu);

    assertThat(sendOffset(eu, producer, orders(eu))).isEqualTo(Errors.ILLEGAL_GENERATION);
    assertThat(it.startOffset(eu, "billing", eu)).isEqualTo(3);
    assertThat(sendOffset(eu, producer, orders(eu))).isEqualTo(Errors.NONE);
  }

  public static void aMonitorDoesNotLiftTheFenceAtANewOrReturningOwner() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.produce(orders(eu), "a", "b", "c");
    it.admin(eu).commit("billing", orders(eu), 1);
    for (Site owner : List.of(us, eu)) {
      var producer = it.admin(owner).initProducer("billing");
      it.move(REVERSE, eu, owner);
      it.startOffset(owner, "billing", eu);

      assertThat(sendOffset(owner, producer, orders(eu))).isEqualTo(Errors.ILLEGAL_GENERATION);
      assertThat(sendOffset(owner, producer, orders(eu))).isEqualTo(Errors.ILLEGAL_GENERATION);
      it.startOffset(owner, "billing", eu);
      assertThat(sendOffset(owner, producer, orders(eu))).isEqualTo(Errors.NONE);
      it.admin(owner).commit("billing", orders(eu), 3);
      it.runSeconds(3);
    }
  }

  public static void aWorkerWithoutAMembershipCannotLowerAnotherRegionsOffset() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.produce(orders(eu), "a", "b", "c", "d");
    it.admin(eu).commit("billing", orders(eu), 1);
    it.move(REVERSE, eu, us);
    it.admin(us).commit("billing", orders(eu), 3);
    it.await(() -> it.committed(eu, "billing", eu) == 3);
    assertThat(commit(it, eu, WORKER_CLIENT_ID, 2)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(commit(it, eu, WORKER_CLIENT_ID, WORKER_CLIENT_ID + "-1", 2))
        .as("a classic member keeps its id")
        .isEqualTo(Errors.ILLEGAL_GENERATION);

    it.move(REVERSE, eu, eu);

    assertThat(commit(it, eu, WORKER_CLIENT_ID, 2)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(it.committed(eu, "billing", eu)).isEqualTo(3);
    assertThat(commit(it, eu, WORKER_CLIENT_ID, 4)).isEqualTo(Errors.NONE);
  }

  public static void aConsumerSeeksBackAndCommitsAfterAMigration() {
    var it = promoted();
    Site us = it.clusters.site("us");

    assertThat(commit(it, us, "consumer-billing-1", 0)).isEqualTo(Errors.NONE);
    assertThat(it.committed(us, "billing", it.clusters.site("eu"))).isZero();
  }

  public static void aMigrationRefusesOnlyATransactionThatHasNotFetchedItsOffset() {
    for (boolean fetches : List.of(true, false)) {
      var it = promoted();
      Site eu = it.clusters.site("eu");
      Site us = it.clusters.site("us");
      var producer = it.admin(us).initProducer("billing");
      if (fetches) {
        it.startOffset(us, "billing", eu);
      }

      assertThat(sendOffset(us, producer, orders(eu)))
          .isEqualTo(fetches ? Errors.NONE : Errors.ILLEGAL_GENERATION);
    }
  }

  /// A plain link has moved `eu.orders` to `us`, with the offset 1 of `billing`.
  private static ActiveRegions promoted() {
    var it = new ActiveRegions(2, "eu", "us");
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.produce(orders(eu), "a", "b", "c");
    it.admin(eu).commit("billing", orders(eu), 1);
    us.apply(CREATE, LinkSpec.of("eu", "eu", List.of("eu.*")));
    it.runSeconds(4);
    it.move(PROMOTE, eu, us);
    return it;
  }

  /// Commits an offset of `billing` as a consumer that assigns its own partitions.
  private static Errors commit(ActiveRegions it, Site site, String clientId, long offset) {
    return commit(it, site, clientId, "", offset);
  }

  private static Errors commit(
      ActiveRegions it, Site site, String clientId, String memberId, long offset) {
    var request = Requests.commit("billing", site.topicId("eu.orders"), 0, offset);
    request.setMemberId(memberId);
    request.topics().getFirst().partitions().getFirst().setCommittedLeaderEpoch(0);
    World machine = it.clusters.world.node(SimulatedCluster.CLIENTS);
    var client =
        new ClusterClient(
            machine, machine.loops().getFirst(), clientId, site.cluster.bootstrap(), 30_000);
    SimulatedNode node = site.cluster.nodes().getFirst();
    client.learnBroker(node.id(), node.name(), SimulatedCluster.BROKER_PORT);
    return Requests.error(client.broker(node.id()).call(request, it.clusters::await));
  }

  public static void theBrokersCancelASwitchAfterItsTimeout() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    us.apply(REVERSE, new LinkName("eu", List.of(), 15_000L));
    it.await(() -> !it.owns(eu, eu));
    it.clusters.isolate(us);

    it.runSeconds(13);
    assertThat(it.links(us).getFirst().state()).isEqualTo(LinkState.REVERSING);
    it.runSeconds(3);
    assertThat(it.links(us).getFirst().state()).isEqualTo(LinkState.CANCELLING);
    it.clusters.heal();

    it.write(eu, eu, "accepted");
    it.converge(eu);
    assertThat(it.owns(us, eu)).isFalse();
  }

  /// The command of release 0.6 sends none.
  public static void aSwitchWithoutATimeoutIsNeverCancelled() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.west.apply(REVERSE, LinkPair.LINK);
    pair.clusters.isolate(pair.west);
    pair.runSeconds(60);
    pair.clusters.heal();

    pair.await(pair.west, LinkState.PRIMARY);
  }

  public static void theTimeoutOfASwitchSurvivesARestart() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.west.apply(REVERSE, new LinkName(LinkPair.LINK.name(), List.of(), 40_000L));
    pair.clusters.isolate(pair.west);
    pair.runSeconds(30);
    pair.restartLeader(pair.west);
    long restartNanos = pair.clusters.world.nanos();

    pair.await(pair.west, LinkState.CANCELLING);

    assertThat((pair.clusters.world.nanos() - restartNanos) / LinkedClusters.SECOND)
        .isBetween(1L, 10L);
  }

  public static void aMemberThatHasMissedTwoSwitchesIsRemoved() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    east.commit("billing", LinkPair.ORDERS, 0);
    var member = SiteMember.subscribe(pair.east, "billing", 0);

    pair.reverseTo(pair.west);
    new SiteAdmin(pair.clusters, pair.west).commit("billing", LinkPair.ORDERS, 1);
    pair.runSeconds(3);
    pair.reverseTo(pair.east);

    assertThat(member.commit()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(east.committed("billing")).isOne();
  }

  public static void openTransactionsDelayNoSwitchForThreeSeconds() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    it.admin(eu).commit("billing", orders(eu), 0);
    for (int round = 0; round < 50; round++) {
      Site from = round % 2 == 0 ? eu : us;
      Site to = from == eu ? us : eu;
      var producer = it.admin(from).initProducer("billing");
      it.await(() ->
          it.startOffset(from, "billing", eu) == 0
              && sendOffset(from, producer, orders(eu)) == Errors.NONE);
      it.admin(from).beginTransaction("other", orders(eu), "never");

      to.apply(REVERSE, new LinkName("eu"));
      it.await(() -> !it.owns(from, eu));
      long start = it.clusters.world.nanos();
      it.write(to, eu, "order");

      assertThat(it.clusters.world.nanos() - start).isLessThan(3 * LinkedClusters.SECOND);
      assertThat(it.committed(to, "billing", eu)).isZero();
      it.await(() ->
          it.links(from).stream()
              .anyMatch(link -> link.link().name().equals("eu") && link.lag() != null));
    }
  }

  public static void aWorkerIsRemovedOnlyWithConsent() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site us = it.clusters.site("us");
    List<String> regions = List.of("eu", "us");

    assertThatThrownBy(
            () -> us.apply(CREATE, LinkSpec.inMesh("eu", "eu", regions, List.of("shipping"))))
        .hasMessageContainingAll("billing", "--accept loses-offsets");
    us.apply(CREATE, LinkSpec.inMesh("eu", "eu", regions, List.of("billing", "shipping")));

    assertThat(it.links(us).getFirst().link().groupsInclude())
        .containsExactly("billing", "shipping");

    LinkSpec fewer = LinkSpec.inMesh("eu", "eu", regions, List.of("shipping"));
    us.apply(CREATE, fewer.accepting(List.of("loses-offsets")));
    assertThat(it.links(us).getFirst().link()).isEqualTo(fewer);
  }

  public static void plansNameAnUnlistedGroupAndAWorkerThatIsDown() {
    var it = new ActiveRegions(2, "eu", "us").mesh();
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    eu.produce(orders(eu), "a");
    List.of("billing", "shipping", "search")
        .forEach(group -> it.admin(eu).commit(group, orders(eu), 1));
    it.runSeconds(7);
    it.admin(us).commit("search", orders(eu), 1);

    for (var change : List.of(REVERSE, FAILOVER)) {
      assertThat(us.read(change, new LinkName("eu")).warnings().toString())
          .contains("Group shipping is not listed", "billing would not read eu.orders")
          .doesNotContain("search");
    }
  }

  public static void aWorkerMovesWithATopicAndToARegionThatWereAddedLater() {
    var it = new ActiveRegions(2, "eu", "us", "ap");
    Site eu = it.clusters.site("eu");
    Site us = it.clusters.site("us");
    Site ap = it.clusters.site("ap");
    List<String> workers = List.of("billing");
    us.apply(CREATE, LinkSpec.inMesh("eu", "eu", List.of("eu", "us"), workers));
    it.runSeconds(3);
    var returns = new TopicPartition("eu.returns", 0);
    eu.createTopic(returns.topic(), 1, Map.of());
    eu.produce(returns, "a", "b");
    it.admin(eu).commit("billing", returns, 1);

    for (Site site : List.of(us, ap)) {
      site.apply(CREATE, LinkSpec.inMesh("eu", "eu", List.of("eu", "us", "ap"), workers));
    }
    it.runSeconds(4);
    it.move(REVERSE, eu, ap);
    it.await(() -> ap.produce(returns, "c") == Errors.NONE);

    assertThat(it.admin(ap).committed("billing")).isOne();
    it.await(() -> us.values(returns).equals(List.of("a", "b", "c")));
  }

  /// Adds an offset of `billing` to the producer's transaction, without a membership.
  private static Errors sendOffset(
      Site site, InitProducerIdResponseData producer, TopicPartition id) {
    var topic =
        new TxnOffsetCommitRequestTopic()
            .setName(id.topic())
            .setTopicId(site.topicId(id.topic()))
            .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(2)));
    return Requests.error(
        site.send(
            new TxnOffsetCommitRequestData()
                .setTransactionalId("billing")
                .setGroupId("billing")
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setTopics(List.of(topic))));
  }
}
