package io.millrace.simulation;

import static io.millrace.simulation.link.LinkedClusters.MS;
import static io.millrace.simulation.link.LinkedClusters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Three brokers with default settings replicate one partition in frames.
@ExtendWith(InRunLoader.class)
class FrameReplicationTest {

  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  private LinkedClusters clusters;
  private Site site;

  private void start() {
    start(Map.of());
  }

  private void start(Map<String, String> settings) {
    clusters = new LinkedClusters(1, 3, settings, "east").start();
    site = clusters.site("east");
    site.createTopic(PARTITION.topic(), 1, Map.of());
    awaitFrames(2);
  }

  @Test
  void aFollowerGetsHighWatermarksAtOnceOnlyWhileAConsumerReadsThere() {
    start();
    SimulatedNode follower = followers().getFirst();
    produce();
    clusters.world.runFor(5 * MS);
    assertThat(replica(follower).highWatermark()).isZero();
    clusters.world.runFor(20 * MS);
    assertThat(replica(follower).highWatermark()).isOne();

    for (int offset = 1; offset < 5; offset++) {
      site.fetch(follower, PARTITION, offset - 1, IsolationLevel.READ_UNCOMMITTED);
      produce();
      clusters.world.runFor(5 * MS);
      assertThat(replica(follower).highWatermark()).isEqualTo(offset + 1);
      assertThat(replica(followers().getLast()).highWatermark()).isEqualTo(offset);
    }
  }

  @Test
  void replicasReturnToFramesAfterARestartAndAFailover() {
    start();
    for (SimulatedNode victim : List.of(followers().getFirst(), site.leader(PARTITION))) {
      produce();
      victim.kill();
      clusters.await("the ISR shrinks", () -> site.cluster.fewestInSync() == 2);
      awaitFrames(1);
      produce();
      victim.start();
      awaitFrames(2);
    }
    produce();
    clusters.world.runFor(SECOND);

    assertThat(site.cluster.nodes())
        .allSatisfy(node -> assertThat(replica(node).highWatermark()).isEqualTo(5));
  }

  /// The leader's idle timeout stands for that of a firewall.
  @Test
  void theConnectionForOrdinaryFetchesDoesNotBecomeIdle() {
    start(Map.of("connections.max.idle.ms", "65000"));
    clusters.world.runFor(10 * SECOND);
    List<WireConnection> open = new ArrayList<>();
    for (var loop : site.leader(PARTITION).assembly().requestPath().connections()) {
      loop.context().loop().execute(() -> loop.scan(open::add, () -> {}));
    }

    clusters.world.runFor(100 * SECOND);

    assertThat(open)
        .filteredOn(it -> it.listener().role() == ListenerRole.BROKER)
        .filteredOn(it -> it.software().softwareName().equals("millrace"))
        .as("each follower's two connections")
        .hasSize(2 * followers().size())
        .noneMatch(WireConnection::isClosed);
  }

  private void produce() {
    site.produce(PARTITION, "value").maybeThrow();
  }

  private void awaitFrames(int followers) {
    clusters.await(
        followers + " followers get frames",
        () -> site.leaderReplica(PARTITION).leaderFrames().followers() == followers);
  }

  private List<SimulatedNode> followers() {
    SimulatedNode leader = site.leader(PARTITION);
    return site.cluster.nodes().stream().filter(node -> node != leader).toList();
  }

  private static Partition replica(SimulatedNode node) {
    return Objects.requireNonNull(
        Objects.requireNonNull(node.assembly()).hosted().partition(PARTITION));
  }
}
