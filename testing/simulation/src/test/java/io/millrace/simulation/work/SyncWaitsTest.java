package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.InRunLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How many syncs in series a write with three replicas waits for, in virtual time.
@ExtendWith(InRunLoader.class)
class SyncWaitsTest {

  private static final long NETWORK_NANOS = MILLISECOND / 2;

  @ParameterizedTest
  @CsvSource({"4, 50, 1", "4, 2000, 2", "20, 20, 1", "20, 2000, 2"})
  void theMedianWriteWaitsForOneSyncWhenIdleAndTwoWhenBusy(int syncMs, int perSecond, int syncs) {
    var cluster = new MeteredCluster(3, 2, MILLISECOND / 20, Map.of());
    List<TopicIdPartition> partitions = cluster.createOnFirstBroker("orders", 50);
    List<Client> connections = Stream.generate(() -> cluster.connect(1)).limit(100).toList();
    var producer = new Producer(cluster, 1);
    // A virtual sync takes between half and twice its typical time, so syncMs at most.
    cluster.setSyncNanos(syncMs * MILLISECOND / 2);

    List<Long> latencies = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      long startNanos = cluster.nanos();
      producer.send(
          connections.get(i % connections.size()),
          List.of(partitions.get(i % partitions.size())),
          () -> latencies.add(cluster.nanos() - startNanos));
      cluster.runFor(1_000 * MILLISECOND / perSecond);
    }
    cluster.drain();

    latencies.sort(null);
    assertThat(latencies.get(latencies.size() / 2))
        .isBetween(syncMs * MILLISECOND / 2, syncs * syncMs * MILLISECOND + NETWORK_NANOS);
  }
}
