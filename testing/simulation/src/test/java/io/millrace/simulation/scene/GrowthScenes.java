package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.plan.Risk;
import io.millrace.peer.Leaders;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.Site;
import io.millrace.spi.TopicGrowth;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;

/// The offsets of groups in added partitions.
public final class GrowthScenes {
  private static final TopicPartition SECOND = new TopicPartition("orders", 1);

  private GrowthScenes() {}

  public static void groupsThatReadTheTopicStartAddedPartitionsAtZero() {
    var c = withReader(1, Map.of());
    c.admin.commit("subscribed", ORDERS, 5);
    c.admin.joinAndLeave("subscribed");
    c.admin.commit("one-partition", ORDERS, 5);
    c.admin.joinAndLeave("never-commits");

    c.admin.addPartitions("orders", 4).maybeThrow();
    c.killAndRestart();

    assertThat(offsets(c.site, "billing")).containsExactly(7L, 8L, 0L, 0L);
    assertThat(offsets(c.site, "subscribed")).containsExactly(5L, -1L, 0L, 0L);
    assertThat(offsets(c.site, "one-partition")).containsExactly(5L, -1L, -1L, -1L);
    assertThat(offsets(c.site, "never-commits")).containsOnly(-1L);
  }

  public static void aSubscriptionToAnIdleTopicCounts() {
    var c = withReader(1, Map.of());
    c.site.createTopic("busy", 1, Map.of());
    c.run(1);
    c.admin.commit("both", new TopicPartition("busy", 0), 5);
    c.admin.commit("unrelated", new TopicPartition("busy", 0), 5);
    c.admin.heartbeats("both", 0);
    c.admin.heartbeats("never-commits", 0);

    c.admin.addPartitions("orders", 4).maybeThrow();

    assertThat(offsets(c.site, "both")).containsExactly(-1L, -1L, 0L, 0L);
    assertThat(offsets(c.site, "unrelated")).containsOnly(-1L);
    assertThat(offsets(c.site, "never-commits")).containsExactly(-1L, -1L, 0L, 0L);
    for (String group : List.of("both", "never-commits")) {
      c.admin.heartbeats(group, -1);
      assertThat(offsets(c.site, group)).containsOnly(-1L);
    }
  }

  public static void provisionalOffsetsSpanTwoGrowthsAndExpire() {
    var c = withReader(1, Map.of());
    c.admin.heartbeats("never-commits", 0);
    for (int count : List.of(3, 4)) {
      c.admin.addPartitions("orders", count).maybeThrow();
      c.run(1);
    }
    for (int seconds = 0; seconds < 590; seconds += 10) {
      c.run(10);
      c.admin.heartbeats("never-commits", 0);
    }
    assertThat(offsets(c.site, "never-commits")).containsExactly(-1L, -1L, 0L, 0L);
    c.run(10);
    assertThat(offsets(c.site, "never-commits")).containsOnly(-1L);
  }

  public static void aValidationOrAnInvalidRequestStoresNothing() {
    var c = withReader(1, Map.of());

    Requests.error(c.site.send(AdminRequests.grow("orders", 4).setValidateOnly(true))).maybeThrow();
    var invalid = AdminRequests.grow("orders", 4);
    invalid.topics().find("orders").setAssignments(List.of());

    assertThat(Requests.error(c.site.send(invalid))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
    assertThat(offsets(c.site, "billing")).containsExactly(7L, 8L, -1L, -1L);
  }

  public static void theReviewReportsThatTheSettingIsOff() {
    var c = withReader(1, Map.of(TopicGrowth.ENABLE, "false"));
    assertThat(risks(c)).extracting(Risk::kind).contains(Risk.Kind.SKIPS_RECORDS);

    c.admin.addPartitions("orders", 4).maybeThrow();

    assertThat(offsets(c.site, "billing")).containsExactly(7L, 8L, -1L, -1L);
  }

  public static void aClusterWithAKafkaBrokerGrowsAndReportsTheRisk() {
    var c = withReader(1, Map.of());
    c.admin.registerKafkaBroker().maybeThrow();
    c.run(1);

    assertThat(risks(c)).extracting(Risk::kind).contains(Risk.Kind.SKIPS_RECORDS);
    assertThat(c.admin.addPartitions("orders", 4)).isEqualTo(Errors.NONE);
  }

  public static void aProtectedCompactedTopicGrowsWithAWarning() {
    var c =
        new TrashCluster(
            1, Map.of(), Map.of("cleanup.policy", "compact", "change.consent.required", "true"));

    assertThat(risks(c)).singleElement().asString().contains("Keys move", "tombstones");
    assertThat(c.admin.addPartitions("orders", 4)).isEqualTo(Errors.NONE);
  }

  public static void anUnavailableCoordinatorDelaysNoGrowthAndGetsTheOffsetsWhenItReturns() {
    var c =
        withReader(
            3,
            Map.of("offsets.topic.num.partitions", "3", "offsets.topic.replication.factor", "1"));
    c.stop(Leaders.coordinator(c.site.cluster.image(), "billing"));
    assertThat(risks(c)).extracting(Risk::kind).contains(Risk.Kind.SKIPS_RECORDS);

    for (int count : List.of(3, 4)) {
      long startMs = c.clusters.world.clock().wallMs();
      assertThat(grow(c, "orders", count).errorCode()).isZero();
      assertThat(c.clusters.world.clock().wallMs() - startMs).isLessThan(3_000);
    }
    c.run(60);
    c.startStoppedNodes();

    assertThat(offsets(c.site, "billing")).containsExactly(7L, 8L, 0L, 0L);
  }

  public static void aGroupThatCannotStoreOffsetsPreventsNoGrowthAndGetsThemLater() {
    var c = withReader(3, Map.of("offsets.topic.num.partitions", "1"));
    c.site.createTopic("unread", 1, Map.of());
    c.admin
        .replaceSettings(
            Topic.GROUP_METADATA_TOPIC_NAME,
            Map.of("cleanup.policy", "compact", "min.insync.replicas", "3"))
        .error()
        .maybeThrow();
    c.stop(Leaders.coordinator(c.site.cluster.image(), "billing") == 3 ? 2 : 3);

    long startMs = c.clusters.world.clock().wallMs();
    assertThat(grow(c, "unread", 2).errorCode()).isZero();
    assertThat(c.clusters.world.clock().wallMs() - startMs).isLessThan(1_000);
    assertThat(grow(c, "orders", 4).errorCode()).isZero();
    assertThat(c.clusters.world.clock().wallMs() - startMs).isLessThan(3_000);
    c.run(20);
    c.startStoppedNodes();

    assertThat(offsets(c.site, "billing")).containsExactly(7L, 8L, 0L, 0L);
  }

  public static void aMirrorHasTheOffsetsBeforeThePartitionsAndKeepsCopyingGroups() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.commit("billing", ORDERS, 0);
    west.commit("regional", ORDERS, 1);
    west.joinAndLeave("regional");
    pair.await(() -> west.committed("billing") == 0);

    east.addPartitions("orders", 2).maybeThrow();
    pair.await(
        () -> pair.west.cluster.image().topics().getTopic("orders").partitions().size() == 2);

    assertThat(offsets(pair.west, "billing")).startsWith(0L, 0L);
    assertThat(offsets(pair.west, "regional")).startsWith(1L, 0L);
    east.commit("billing", ORDERS, 1);
    pair.reverseTo(pair.west);
    assertThat(offsets(pair.west, "billing")).startsWith(1L, 0L);
  }

  public static void aFailoverDirectlyAfterTheGrowthSkipsNothing() {
    for (boolean mirrored : List.of(false, true)) {
      var pair = new LinkPair(1).mirroring(Map.of());
      var east = new SiteAdmin(pair.clusters, pair.east);
      BooleanSupplier hasGrown =
          () -> pair.west.cluster.image().topics().getTopic("orders").partitions().size() == 2;
      east.commit("billing", ORDERS, 1);
      pair.await(() -> new SiteAdmin(pair.clusters, pair.west).committed("billing") == 1);
      east.addPartitions("orders", 2).maybeThrow();
      pair.await(() -> hasGrown.getAsBoolean() == mirrored);

      pair.clusters.isolate(pair.east);
      pair.failOver();
      pair.clusters.heal();
      pair.await(hasGrown);

      assertThat(offsets(pair.west, "billing")).startsWith(1L, 0L);
    }
  }

  public static void theValidationUsesNoMutationQuotaAndUnusedOffsetsAreNotListed() {
    var c = withReader(1, Map.of());
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "operator-east")),
            List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", 0.1)));
    c.site.send(new AlterClientQuotasRequest.Builder(List.of(quota), false).build().data());
    c.run(1);

    assertThat(c.admin.addPartitions("orders", 4)).isEqualTo(Errors.NONE);
    assertThat(c.admin.addPartitions("orders", 5)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);

    assertThat(fetch(c.site, "billing", null)).containsExactlyInAnyOrder(7L, 8L, 0L, 0L);
    var lag = c.site.read(LagReport.OPERATION, new LagReport.Request(List.of("billing")));
    assertThat(lag.groups().getFirst().partitions()).hasSize(4);
  }

  /// The group `billing` assigns both partitions of `orders` manually.
  private static TrashCluster withReader(int nodes, Map<String, String> properties) {
    var c = new TrashCluster(nodes, properties, Map.of());
    c.site.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("billing")));
    c.run(2);
    for (TopicPartition id : List.of(ORDERS, SECOND)) {
      var commit =
          Requests.commit("billing", c.site.topicId("orders"), id.partition(), 7L + id.partition());
      Requests.error(c.site.send(coordinator(c.site, "billing"), commit)).maybeThrow();
    }
    return c;
  }

  private static CreatePartitionsTopicResult grow(TrashCluster c, String topic, int count) {
    var request = AdminRequests.grow(topic, count).setTimeoutMs(10_000);
    return ((CreatePartitionsResponseData) c.site.send(request)).results().getFirst();
  }

  private static ChangeRequest change(String more) {
    return RequestParser.parse(
        ChangeRequest.class, "action=add-partitions&name=orders&value=4" + more);
  }

  private static List<Risk> risks(TrashCluster c) {
    return c.site.read(ChangePlan.OPERATION, change("")).review().risks();
  }

  private static List<Long> offsets(Site site, String group) {
    return fetch(
        site,
        group,
        List.of(
            new OffsetFetchRequestTopics()
                .setTopicId(site.topicId("orders"))
                .setPartitionIndexes(List.of(0, 1, 2, 3))));
  }

  private static List<Long> fetch(Site site, String group, List<OffsetFetchRequestTopics> topics) {
    var request =
        new OffsetFetchRequestData()
            .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics)));
    var response = (OffsetFetchResponseData) site.send(coordinator(site, group), request);
    return response.groups().getFirst().topics().getFirst().partitions().stream()
        .map(OffsetFetchResponsePartitions::committedOffset)
        .toList();
  }

  private static SimulatedNode coordinator(Site site, String group) {
    return site.cluster.nodes().get(Leaders.coordinator(site.cluster.image(), group) - 1);
  }
}
