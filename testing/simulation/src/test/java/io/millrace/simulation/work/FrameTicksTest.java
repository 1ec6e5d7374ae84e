package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.simulation.InRunLoader;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which batches a leader with seven loops delays to save frames, and for how long.
@ExtendWith(InRunLoader.class)
class FrameTicksTest {
  /// Above the latency of a request that waits for the frame before it, but for no tick.
  private static final long UNDELAYED_NANOS = MILLISECOND;

  private static final int RATE = 4_000;

  private MeteredCluster cluster;
  private List<TopicIdPartition> partitions;
  private List<Client> connections;
  private int sent;

  private void start(double utilization) {
    // Syncs would add to the latencies, and their acknowledgements to the requests.
    var settings = Map.of("num.replica.fetchers", "1", "write.caching", "true");
    cluster = new MeteredCluster(3, 7, MILLISECOND / 20, settings);
    partitions = cluster.createOnFirstBroker("orders", 8);
    connections = Stream.generate(() -> cluster.connect(1)).limit(150).toList();
    new Reader(cluster, cluster.connect(1), partitions);
    new Reader(cluster, cluster.connect(2), partitions);
    produce(RATE, 10);
    cluster.setLoopUtilization(utilization);
  }

  @Test
  void aLoopWithTimeToSpareNeverWaits() {
    start(0.35);

    assertThat(produce(RATE, 100).getMax()).isLessThan(UNDELAYED_NANOS);
  }

  @ParameterizedTest
  @CsvSource({"0.55, 500", "0.65, 1000", "0.75, 2000", "1, 2000"})
  void aBusyLoopSendsOneFramePerTick(double utilization, long tickMicros) {
    start(utilization);
    long before = followerRequests();

    LongSummaryStatistics latencies = produce(RATE, 100);

    long frames = 2 * 100_000 / tickMicros;
    assertThat(followerRequests() - before).as("two followers").isBetween(frames - 2, frames + 10);
    assertThat(latencies.getMax()).isLessThan(tickMicros * 1_000 + UNDELAYED_NANOS);
  }

  @Test
  void theFirstBatchOfATickLeavesAtOnce() {
    start(1);

    assertThat(produce(100, 250).getMax()).isLessThan(UNDELAYED_NANOS);
  }

  @Test
  void aFullFrameDoesNotWaitForTheTick() {
    start(1);

    assertThat(produce(40_000, 10).getAverage()).isLessThan(UNDELAYED_NANOS);
  }

  /// Uses the connections in turn, and waits until both readers have all records.
  private LongSummaryStatistics produce(int perSecond, int durationMs) {
    var latencies = new LongSummaryStatistics();
    for (int i = 0; i < perSecond * durationMs / 1_000; i++) {
      send(connections.get(sent % connections.size()), latencies);
      cluster.runFor(1_000 * MILLISECOND / perSecond);
    }
    cluster.drain();
    return latencies;
  }

  private void send(Client connection, LongConsumer onLatency) {
    long startNanos = cluster.nanos();
    TopicIdPartition partition = partitions.get(sent++ % partitions.size());
    new Producer(cluster, sent)
        .send(connection, List.of(partition), () -> onLatency.accept(cluster.nanos() - startNanos));
  }

  private long followerRequests() {
    return cluster.node(1).requestPath().contexts().stream()
        .flatMap(loop -> Stream.ofNullable(loop.traffic().followers()))
        .mapToLong(ApiTraffic::requests)
        .sum();
  }
}
