package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.InRunLoader;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How many syncs in series an operation waits for, in virtual time.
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

  /// @param volumeFiles the number of files from which the disk syncs its whole volume
  @ParameterizedTest
  @CsvSource({"4, 256, 10, 15", "100, 256, 10, 150", "100, 1000000, 35, 150"})
  void thePartitionsOfATopicShareTheSyncsOfItsDeletionAndRestore(
      int partitions, int volumeFiles, int deletionSyncs, int restoreSyncs) {
    var clusters = new LinkedClusters(1, 1, Map.of(), "east").start();
    Site site = clusters.site("east");
    site.createTopic("orders", partitions, Map.of());
    for (int i = 0; i < partitions; i++) {
      site.produce(new TopicPartition("orders", i), "order").maybeThrow();
    }
    SimulatedNode node = site.cluster.nodes().getFirst();
    long syncNanos = 20 * MILLISECOND;
    node.machine().disk().faults().syncNanos(syncNanos).syncsVolumeFrom(volumeFiles);

    long startNanos = clusters.world.nanos();
    site.send(AdminRequests.delete("orders").setTimeoutMs(15_000));
    // The metadata loop reaches this topic when it has moved the folders.
    site.createTopic("next", 1, Map.of());
    long deletedNanos = clusters.world.nanos();
    site.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore("orders", null, null, List.of(), List.of()));
    long restoredNanos = clusters.world.nanos();

    assertThat(site.records(new TopicPartition("orders", partitions - 1))).hasSize(1);
    assertThat((deletedNanos - startNanos) / syncNanos).isLessThanOrEqualTo(deletionSyncs);
    assertThat((restoredNanos - deletedNanos) / syncNanos).isLessThanOrEqualTo(restoreSyncs);
  }
}
