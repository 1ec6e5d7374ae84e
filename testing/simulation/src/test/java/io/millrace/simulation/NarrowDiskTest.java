package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.BulkClient;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With write caching, a producer outruns the disk of one replica. The replica takes records at the
/// disk's rate, and the clients of other partitions notice nothing.
@ExtendWith(InRunLoader.class)
class NarrowDiskTest {

  /// Whose disk it is.
  private enum Replica {
    LEADER,
    FOLLOWER,
    /// A follower that was down while the records were written.
    LATECOMER
  }

  private static final TopicPartition BULK = new TopicPartition("bulk", 0);
  private static final int RECORDS = 400;
  private static final long BYTES_PER_SECOND = 1_000_000;
  private static final long DIRTY_BYTES = 4_000_000;
  private static final int CLIENT_PATIENCE_MS = 1_000;

  private SteadyCluster stage;
  private SimulatedCluster cluster;

  @ParameterizedTest
  @CsvSource({"1, LEADER", "2, FOLLOWER", "3, LATECOMER"})
  void aReplicaKeepsBelowTheDirtyLimitAndOtherPartitionsNoticeNothing(long seed, String role) {
    Replica replica = Replica.valueOf(role);
    // Fetches are as much smaller than real ones as the limit is.
    stage =
        new SteadyCluster(
            seed, 3, Map.of("replica.fetch.max.bytes", "100000", "write.caching", "true"));
    cluster = stage.cluster;

    BulkClient bulk = setUp(replica == Replica.LEADER ? (short) 1 : (short) -1);
    SimulatedNode narrow = find(replica == Replica.LEADER);
    narrow.machine().disk().faults().narrow(BYTES_PER_SECOND, DIRTY_BYTES);
    if (replica == Replica.LATECOMER) {
      narrow.kill();
      stage.world.runFor(SECOND);
      bulk.start(RECORDS);
      stage.await("the records are written", bulk::isDone);
      narrow.start();
      stage.await("the follower has its log", () -> logEnd(narrow) >= 0);
    } else {
      bulk.start(RECORDS);
    }
    stage.clients.forEach(SteadyClient::forgetGaps);
    long begin = stage.world.nanos();
    stage.await("the replica has all records", () -> logEnd(narrow) == RECORDS);
    double written = (double) BYTES_PER_SECOND * (stage.world.nanos() - begin) / SECOND;
    stage.await("the records are acknowledged", bulk::isDone);
    assertThat(stage.longestGapMs()).isBetween(10L, 60L);
    assertThat((RECORDS * BulkClient.RECORD_BYTES - written) / DIRTY_BYTES).isBetween(0.7, 1.1);
    assertThat(bulk.throttledMs() > 0).as("throttled").isEqualTo(replica == Replica.LEADER);
  }

  private BulkClient setUp(short acks) {
    stage.start();
    stage.serve(3, CLIENT_PATIENCE_MS);
    VirtualNode machine = stage.world.node(SimulatedCluster.CLIENTS);
    TopicSetUp topic = new TopicSetUp(machine, cluster.bootstrap(), BULK.topic(), 1, 3);
    topic.start();
    stage.await("the topic of the bulk producer", topic::isDone);
    stage.world.runFor(3 * SECOND);
    return new BulkClient(machine, cluster.bootstrap(), BULK, acks);
  }

  private SimulatedNode find(boolean leading) {
    TopicImage topic = Objects.requireNonNull(cluster.image()).topics().getTopic(BULK.topic());
    int leader = Objects.requireNonNull(topic.partitions().get(BULK.partition())).leader;
    return cluster.nodes().stream()
        .filter(node -> (node.id() == leader) == leading)
        .findFirst()
        .orElseThrow();
  }

  /// -1 while the node does not host the partition.
  private static long logEnd(SimulatedNode node) {
    NodeAssembly assembly = node.assembly();
    Partition partition = assembly == null ? null : assembly.hosted().partition(BULK);
    return partition == null ? -1 : partition.logEndOffset();
  }
}
