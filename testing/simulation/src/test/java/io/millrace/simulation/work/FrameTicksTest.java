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

/// Which batches a leader with seven loops delays to save frames, and for how long.
@ExtendWith(InRunLoader.class)
class FrameTicksTest {
  private static final long TICK_NANOS = 2 * MILLISECOND;

  /// Above the latency of a request that waits for the frame before it, but for no tick.
  private static final long UNDELAYED_NANOS = MILLISECOND;

  private static final int BUSY_RATE = 2_000;

  private MeteredCluster cluster;
  private List<TopicIdPartition> partitions;
  private List<Client> connections;
  private int sent;

  private void start() {
    cluster = new MeteredCluster(3, 7, MILLISECOND / 20, Map.of("num.replica.fetchers", "1"));
    partitions = cluster.createOnFirstBroker("orders", 8);
    connections = Stream.generate(() -> cluster.connect(1)).limit(150).toList();
    new Reader(cluster, cluster.connect(1), partitions);
    new Reader(cluster, cluster.connect(2), partitions);
    cluster.drain();
  }

  @Test
  void onlyABusyStreamWaitsAndItSendsOneFramePerTick() {
    start();
    assertThat(produce(400, 250).getMax()).isLessThan(UNDELAYED_NANOS);

    produce(BUSY_RATE, 200);
    long before = followerRequests();
    LongSummaryStatistics latencies = produce(BUSY_RATE, 100);
    assertThat(followerRequests() - before).as("50 ticks, two followers").isBetween(98L, 110L);
    assertThat(latencies.getMax()).isBetween(UNDELAYED_NANOS, TICK_NANOS + UNDELAYED_NANOS);

    cluster.runFor(200 * MILLISECOND);
    assertThat(produce(400, 50).getMax()).isLessThan(UNDELAYED_NANOS);
  }

  @Test
  void aClosedLoopDoesNotWaitForTheTicksOfABusyStream() {
    start();
    produce(BUSY_RATE, 200);
    var latencies = new LongSummaryStatistics();
    sendInClosedLoop(cluster.connect(1), 0, latencies);
    produce(BUSY_RATE, 100);

    assertThat(latencies.getCount()).isEqualTo(100);
    assertThat(latencies.getMax()).isLessThan(UNDELAYED_NANOS);
  }

  /// The first three requests are not measured, since they may be the burst of a slow producer.
  private void sendInClosedLoop(Client connection, int number, LongSummaryStatistics latencies) {
    if (latencies.getCount() < 100) {
      send(
          connection,
          nanos -> {
            if (number >= 3) {
              latencies.accept(nanos);
            }
            sendInClosedLoop(connection, number + 1, latencies);
          });
    }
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
