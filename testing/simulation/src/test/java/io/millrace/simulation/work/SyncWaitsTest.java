package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.InRunLoader;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.virtual.DiskFaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How many syncs in series an operation waits for, in virtual time.
@ExtendWith(InRunLoader.class)
class SyncWaitsTest {

  private static final long NETWORK_NANOS = MILLISECOND / 2;
  private static final long SYNC_NANOS = 20 * MILLISECOND;
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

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

  /// Each broker gets one part from the client, and a moment later two from the other leaders.
  @ParameterizedTest
  @CsvSource({"4, 1", "20, 1", "20, 2"})
  void aWriteToThreeLeadersWaitsForOneSync(int syncMs, int requestsPerLeader) {
    var cluster = new MeteredCluster(3, 2, MILLISECOND / 20, Map.of());
    List<TopicIdPartition> partitions =
        cluster.create("orders", List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
    List<Client> leaders = List.of(cluster.connect(1), cluster.connect(2), cluster.connect(3));
    var producer = new Producer(cluster, 1);
    cluster.setSyncNanos(syncMs * MILLISECOND / 2);

    List<Long> latencies = new ArrayList<>();
    for (int write = 0; write < 60; write++) {
      long startNanos = cluster.nanos();
      for (int request = 0; request < requestsPerLeader; request++) {
        for (int i = 0; i < leaders.size(); i++) {
          producer.send(
              leaders.get(i),
              List.of(partitions.get(i)),
              () -> latencies.add(cluster.nanos() - startNanos));
        }
        cluster.runFor(NETWORK_NANOS / 2);
      }
      cluster.runFor(5 * syncMs * MILLISECOND);
    }

    latencies.sort(null);
    assertThat(latencies.get(latencies.size() * 3 / 4)).isLessThan(syncMs * MILLISECOND * 5 / 4);
  }

  @ParameterizedTest
  @CsvSource({"topics, 25", "quotas, 5", "settings, 5", "offsets, 50"})
  void theItemsOfABackupShareTheSyncsOfTheirRestore(String kind, int syncs) {
    var clusters = new LinkedClusters(1, 3, Map.of(), "east").start();
    Site site = clusters.site("east");
    site.createTopic("orders", 1, Map.of());
    String topicId = site.topicId("orders").toString();
    List<BackupItem> items = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      String name = "item-" + i;
      var user = List.of(new BackupItem.Quota.Entity("user", name));
      items.addAll(
          switch (kind) {
            case "topics" -> List.of(new BackupItem.Topic(name, topicId, 1, 1, new TreeMap<>()));
            case "quotas" ->
                List.of(
                    new BackupItem.Quota(user, "producer_byte_rate", 1e7),
                    new BackupItem.Quota(user, "consumer_byte_rate", 1e7));
            case "settings" ->
                List.of(
                    new BackupItem.Setting(
                        ConfigResource.Type.GROUP,
                        name,
                        "share.auto.offset.reset",
                        "earliest",
                        false));
            default -> List.of(new BackupItem.Offset(name, false, ORDERS, topicId, 0, 0, ""));
          });
    }
    site.cluster.nodes().forEach(node -> node.machine().disk().faults().syncNanos(SYNC_NANOS));

    long startNanos = clusters.world.nanos();
    for (BackupContents part : BackupContents.of(items).parts()) {
      site.apply(RecoveryOperations.RESTORE, new RestoreRequest("", part, null, List.of()));
    }

    assertThat((clusters.world.nanos() - startNanos) / SYNC_NANOS).isLessThanOrEqualTo(syncs);
    clusters.world.runFor(LinkedClusters.SECOND);
    assertThat(
            site.read(RecoveryOperations.BACKUP, new NoParameters()).contents().byKind().get(kind))
        .filteredOn(item -> item.describe().contains("item-"))
        .hasSameSizeAs(items);
  }

  @Test
  void aStartSyncsTheSegmentsOfItsJournalTogether() {
    assertThat(syncsOfAStart(100) - syncsOfAStart(1)).isLessThan(20);
  }

  /// After a kill, with so many of 100 logs in the journal.
  private static long syncsOfAStart(int written) {
    var clusters = new LinkedClusters(1, 1, Map.of("log.journal.bytes", "4194304"), "east").start();
    Site site = clusters.site("east");
    site.createTopic("orders", 100, Map.of());
    clusters.world.runFor(LinkedClusters.SECOND);
    for (int i = 0; i < written; i++) {
      site.produce(new TopicPartition("orders", i), "order").maybeThrow();
    }
    SimulatedNode node = site.cluster.nodes().getFirst();
    node.kill();
    node.machine().disk().faults().syncNanos(SYNC_NANOS).syncsVolumeFrom(256);
    Set<Path> synced = new HashSet<>();
    node.machine()
        .disk()
        .witness((operation, path, _) -> {
          if (operation == DiskFaults.Operation.SYNC
              && path.toString().matches(".*/orders-.*log")) {
            synced.add(path);
          }
        });

    long startNanos = clusters.world.nanos();
    clusters.start();
    assertThat(synced).hasSizeGreaterThanOrEqualTo(written);
    return (clusters.world.nanos() - startNanos) / SYNC_NANOS;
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
    node.machine().disk().faults().syncNanos(SYNC_NANOS).syncsVolumeFrom(volumeFiles);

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
    assertThat((deletedNanos - startNanos) / SYNC_NANOS).isLessThanOrEqualTo(deletionSyncs);
    assertThat((restoredNanos - deletedNanos) / SYNC_NANOS).isLessThanOrEqualTo(restoreSyncs);
  }
}
