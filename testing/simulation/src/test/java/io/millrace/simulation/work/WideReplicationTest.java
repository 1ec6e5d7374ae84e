package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import io.millrace.simulation.InRunLoader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Requests, responses and frames with more partitions than one slice has.
@ExtendWith(InRunLoader.class)
class WideReplicationTest {
  private MeteredCluster cluster;

  @Test
  void allBatchesArriveOnceAlthoughConnectionsBreakBetweenSlices() {
    cluster = new MeteredCluster(3, 1, 5 * MILLISECOND, Map.of("num.replica.fetchers", "1"));
    List<TopicIdPartition> partitions = cluster.createOnFirstBroker("orders", 600);
    new Reader(cluster, cluster.connect(1), partitions);
    var producer = new Producer(cluster, 1);
    Client leader = cluster.connect(1);

    for (int round = 1; round <= 3; round++) {
      long end = round;
      producer.send(leader, partitions);
      if (round == 2) {
        cluster.runUntil(() -> replica(2, partitions.get(200)).logEndOffset() == end);
        cluster.resetConnections(1, 2);
      }
      cluster.drain();
      assertThat(partitions).allMatch(it -> replica(2, it).logEndOffset() == end);

      cluster.runFor(2_000 * MILLISECOND);
      assertThat(partitions)
          .allMatch(it -> replica(1, it).leaderFrames().followers() == 2)
          .allMatch(it -> replica(2, it).highWatermark() == end);
    }
  }

  private Partition replica(int broker, TopicIdPartition partition) {
    return Objects.requireNonNull(
        cluster.node(broker).hosted().partition(partition.topicPartition()));
  }
}
