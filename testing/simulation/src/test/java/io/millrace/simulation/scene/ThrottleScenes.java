package io.millrace.simulation.scene;

import static io.millrace.simulation.link.LinkedClusters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// A reassignment's throttle lasts exactly as long as the reassignment. Each partition has
/// [#RECORDS] records of about 1 KB on broker 1, and is copied to broker 2.
public final class ThrottleScenes {
  private static final String KEY = ReassignmentThrottles.KEY;
  private static final String KAFKA_REPLICAS = "follower.replication.throttled.replicas";
  private static final int RECORDS = 40;

  /// One record per second.
  private static final int SLOW = 1_070;

  private static final List<Integer> SOURCE = List.of(1);
  private static final List<Integer> BOTH = List.of(1, 2);

  private final LinkedClusters clusters =
      new LinkedClusters(1, 3, Map.of("replica.fetch.max.bytes", "1000"), "east").start();
  private final Site site = clusters.site("east");
  private final SiteAdmin admin = new SiteAdmin(clusters, site);

  private ThrottleScenes(int partitions) {
    site.createTopic("orders", partitions, Map.of("min.insync.replicas", "1"));
    for (int partition = 0; partition < partitions; partition++) {
      reassign(partition, SOURCE);
      awaitEnd(partition);
      for (int i = 0; i < RECORDS; i++) {
        site.produce(new TopicPartition("orders", partition), "x".repeat(1_000)).maybeThrow();
      }
    }
  }

  public static void otherReassignmentsHaveTheirOwnRates() {
    var c = new ThrottleScenes(4);
    c.throttle("0:2:" + SLOW + ",1:2:" + 10 * SLOW + ",2:2:" + SLOW / 2);
    c.reassign(0, BOTH);
    c.run(1);
    long before = c.copied(0);

    List.of(1, 2, 3).forEach(partition -> c.reassign(partition, BOTH));
    c.run(2);
    assertThat(c.copied(3)).as("unthrottled").isEqualTo(RECORDS);
    assertThat(c.copied(1)).as("ten times as fast").isBetween(10L, 25L);
    c.reassign(2, null);
    c.run(8);

    assertThat(c.copied(0) - before).isBetween(8L, 12L);
    assertThat(c.admin.settings("orders")).containsEntry(KEY, "0:2:" + SLOW);
  }

  public static void aThrottleOutlastsItsControllerAndEndsWithItsReassignment() {
    var c = new ThrottleScenes(1);
    c.admin.set("orders", KAFKA_REPLICAS, "0:3").maybeThrow();
    c.throttle("0:2:" + SLOW);
    c.reassign(0, BOTH);
    c.run(2);

    SimulatedNode controller = c.activeController();
    controller.kill();
    c.run(3);
    controller.start();
    c.run(28);
    assertThat(c.copied(0)).isBetween(20L, 38L);

    c.awaitEnd(0);
    c.run(1);
    assertThat(c.admin.settings("orders")).doesNotContainKey(KEY).containsKey(KAFKA_REPLICAS);
  }

  public static void aThrottleWithoutAReassignmentSlowsNothingAndExpires() {
    var c = new ThrottleScenes(1);
    c.reassign(0, BOTH);
    c.awaitEnd(0);
    c.throttle("0:2:1");
    c.node(2).kill();
    c.run(3);
    for (int i = 0; i < RECORDS; i++) {
      c.site.produce(new TopicPartition("orders", 0), "x".repeat(1_000)).maybeThrow();
    }
    c.node(2).start();
    c.clusters.await("the follower has caught up", () -> c.copied(0) == 2 * RECORDS);
    assertThat(c.admin.settings("orders")).containsKey(KEY);

    c.run(32);
    assertThat(c.admin.settings("orders")).doesNotContainKey(KEY);
  }

  public static void aNewTargetKeepsTheThrottleOfAReplicaThatIsStillAdded() {
    var c = new ThrottleScenes(1);
    c.throttle("0:2:" + 9 * SLOW + ",0:3:1,0:2:" + SLOW);
    c.reassign(0, List.of(1, 2, 3));
    c.run(1);

    c.reassign(0, BOTH);
    c.run(5);

    assertThat(c.copied(0)).isBetween(3L, 10L);
    assertThat(c.admin.settings("orders")).containsEntry(KEY, "0:2:" + SLOW);
  }

  public static void anEntryWithoutARateUsesTheBrokersRates() {
    var c = new ThrottleScenes(1);
    c.admin
        .set(ConfigResource.Type.BROKER, "", "leader.replication.throttled.rate", "" + SLOW)
        .maybeThrow();
    c.throttle("0:2");
    c.reassign(0, BOTH);
    c.run(5);

    assertThat(c.copied(0)).isBetween(3L, 8L);
  }

  public static void malformedEntriesAndMixedClustersAreRefused() {
    var clusters = new LinkedClusters(1, 1, Map.of(), "east").start();
    var admin = new SiteAdmin(clusters, clusters.site("east"));
    admin.site().createTopic("orders", 1, Map.of());
    assertThat(admin.set("orders", KEY, "0:2:fast")).isEqualTo(Errors.INVALID_CONFIG);
    assertThat(admin.set("orders", KEY, "0:2:1")).isEqualTo(Errors.NONE);

    admin.registerKafkaBroker().maybeThrow();
    clusters.world.runFor(SECOND);

    assertThat(admin.set("orders", KEY, "0:3:1")).isEqualTo(Errors.INVALID_CONFIG);
  }

  private void throttle(String entries) {
    admin.set("orders", KEY, entries).maybeThrow();
  }

  /// @param replicas null cancels
  private void reassign(int partition, @Nullable List<Integer> replicas) {
    var response =
        (AlterPartitionReassignmentsResponseData)
            site.send(AdminRequests.reassign("orders", partition, replicas));
    assertThat(response.responses().getFirst().partitions().getFirst().errorCode()).isZero();
  }

  private void awaitEnd(int partition) {
    clusters.await(
        "the end of the reassignment",
        () -> {
          PartitionRegistration state =
              site.cluster.image().topics().getTopic("orders").partitions().get(partition);
          return state.addingReplicas.length + state.removingReplicas.length == 0;
        });
  }

  private long copied(int partition) {
    return node(2).assembly() instanceof NodeAssembly assembly
            && assembly.hosted().partition(new TopicPartition("orders", partition))
                instanceof Partition replica
        ? replica.logEndOffset()
        : 0;
  }

  private SimulatedNode activeController() {
    var request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
    var quorum = (DescribeQuorumResponseData) site.send(request);
    return node(quorum.topics().getFirst().partitions().getFirst().leaderId());
  }

  private SimulatedNode node(int id) {
    return site.cluster.nodes().get(id - 1);
  }

  private void run(int seconds) {
    clusters.world.runFor(seconds * SECOND);
  }
}
