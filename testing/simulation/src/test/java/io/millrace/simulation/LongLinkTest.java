package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import io.millrace.simulation.client.producer.BulkClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.PartitionRegistration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicates one partition between three brokers that are 120 ms apart.
@ExtendWith(InRunLoader.class)
class LongLinkTest {
  private static final TopicPartition PARTITION = new TopicPartition(SteadyCluster.TOPIC, 0);
  private static final long MS = SECOND / 1_000;
  private static final long ROUND_TRIP_NANOS = 120 * MS;
  private static final int SINGLE_RECORDS = 150;
  private static final int WRITE_INTERVAL_MS = 23;
  private static final int BULK_RECORDS = 800;

  private SteadyCluster stage;
  private SimulatedCluster cluster;

  /// @param roundTrips the median time from a write to its commit
  private record Result(double roundTrips, double backlogMegabytesPerSecond, int isrChanges) {}

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void aPipelinedWriteTakesOneRoundTrip(String caching) {
    Result result = run(Map.of("write.caching", caching, "replica.lag.time.max.ms", "1500"));
    assertThat(result.roundTrips).isBetween(1.0, 1.1);
    assertThat(result.backlogMegabytesPerSecond).isGreaterThan(35);
    assertThat(result.isrChanges).isZero();
  }

  @Test
  void withoutPipeliningAFollowerGetsOneResponsePerRoundTrip() {
    Result result =
        run(Map.of("replica.fetch.pipelining.enable", "false", "replica.lag.time.max.ms", "30000"));
    assertThat(result.roundTrips).isBetween(1.3, 2.0);
    assertThat(result.backlogMegabytesPerSecond).isBetween(5.0, 9.0);
  }

  private Result run(Map<String, String> properties) {
    stage = new SteadyCluster(1, 3, properties);
    cluster = stage.cluster;
    for (SimulatedNode from : cluster.nodes()) {
      for (SimulatedNode to : cluster.nodes()) {
        if (from != to) {
          stage
              .world
              .network()
              .link(from.name(), to.name())
              .minWindow(16 << 20)
              .latency(ROUND_TRIP_NANOS / 2, ROUND_TRIP_NANOS / 2 + MS);
        }
      }
    }
    stage.start();
    VirtualNode machine = stage.makeTopic(1);
    stage.world.runFor(3 * SECOND);
    PartitionRegistration before = registration();
    SimulatedNode node =
        cluster.nodes().stream()
            .filter(each -> each.id() == before.leader)
            .findFirst()
            .orElseThrow();
    Partition leader =
        Objects.requireNonNull(
            Objects.requireNonNull(node.assembly()).hosted().partition(PARTITION));
    BulkClient producer = new BulkClient(machine, cluster.bootstrap(), PARTITION, (short) 1);

    double roundTrips = (double) medianCommitNanos(producer, leader) / ROUND_TRIP_NANOS;
    int changes = registration().partitionEpoch - before.partitionEpoch;
    return new Result(roundTrips, backlogMegabytesPerSecond(producer, leader), changes);
  }

  private long medianCommitNanos(BulkClient producer, Partition leader) {
    List<Long> written = new ArrayList<>();
    List<Long> latencies = new ArrayList<>();
    for (int ms = 0; ms < SINGLE_RECORDS * WRITE_INTERVAL_MS; ms++) {
      if (ms % WRITE_INTERVAL_MS == 0) {
        written.add(stage.world.nanos());
        producer.start(1);
      }
      stage.world.runFor(MS);
      while (latencies.size() < leader.highWatermark()) {
        latencies.add(stage.world.nanos() - written.get(latencies.size()));
      }
    }
    return latencies.stream().sorted().toList().get(latencies.size() / 2);
  }

  private double backlogMegabytesPerSecond(BulkClient producer, Partition leader) {
    long end = leader.logEndOffset() + BULK_RECORDS;
    long begin = stage.world.nanos();
    producer.start(BULK_RECORDS);
    stage.await("the backlog is committed", () -> leader.highWatermark() == end);
    return 1e3 * BULK_RECORDS * BulkClient.RECORD_BYTES / (stage.world.nanos() - begin);
  }

  private PartitionRegistration registration() {
    return Objects.requireNonNull(
        Objects.requireNonNull(cluster.image())
            .topics()
            .getTopic(PARTITION.topic())
            .partitions()
            .get(0));
  }
}
