package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.ReplicaPair.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.admin.report.MissingLog;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// The metadata of all nodes returns to a backup, and the logs stay.
public final class MetadataBackupScenes {
  private static final Path METADATA_LOG = Path.of("/data/__cluster_metadata-0");

  private final ReplicaPair pair;
  private final Map<SimulatedNode, DiskSnapshot> backups = new LinkedHashMap<>();

  private MetadataBackupScenes(ReplicaPair pair) {
    this.pair = pair;
  }

  public static void anOutdatedInSyncReplicaWaits() {
    var pair = new ReplicaPair(1);
    var scene = new MetadataBackupScenes(pair);
    pair.write(100);
    pair.end(pair.second, "stop");
    pair.end(pair.first, "stop");
    scene.backUp();
    // The first broker has no commit beyond the backup, so its own files show no restore.
    pair.start(pair.second);
    pair.set("unclean.leader.election.enable", "true");
    pair.run(301);
    pair.write(100);
    scene.restore(pair.first);
    pair.run(10);
    assertThat(ReplicaPair.replica(pair.first).isLeader()).isFalse();
    pair.start(pair.second);
    pair.expect(pair.written);
  }

  /// The former leader ends with an empty epoch, before the other replica's end, or after it.
  public static void aFormerLeaderReplacesItsUncommittedRecords() {
    for (int uncommitted : List.of(0, 1, 25)) {
      var pair = new ReplicaPair(1);
      var scene = backUpWhileOnlyTheFirstIsInSync(pair);
      pair.start(pair.second);
      pair.expect(pair.written);
      pair.set("min.insync.replicas", "2");
      pair.end(pair.second, "stop");
      pair.end(pair.first, "stop");
      pair.start(pair.first);
      for (int i = 0; i < uncommitted; i++) {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        var request =
            Requests.produce(pair.site.topicId(ID.topic()), 0, records).setTimeoutMs(5_000);
        Requests.error(pair.site.send(pair.site.leader(ID), request.setAcks((short) 1)))
            .maybeThrow();
      }
      pair.end(pair.first, "stop");
      pair.start(pair.second);
      pair.set("min.insync.replicas", "1");
      pair.write(20);

      scene.restore(pair.first, pair.second);
      pair.expect(pair.written);
      assertThat(pair.conflicts(pair.second)).isEmpty();
    }
  }

  public static void aFormerLeaderKeepsItsCommittedRecords() {
    var pair = new ReplicaPair(1);
    var scene = backUpWhileOnlyTheFirstIsInSync(pair);
    pair.write(10);
    List<String> committed = List.copyOf(pair.written);
    pair.end(pair.first, "stop");
    pair.start(pair.second);
    pair.set("unclean.leader.election.enable", "true");
    pair.run(301);
    pair.write(20);
    pair.end(pair.second, "stop");

    scene.restore(pair.first, pair.second);
    pair.expect(committed);
    assertThat(pair.conflicts(pair.second)).hasSize(1);
  }

  private static MetadataBackupScenes backUpWhileOnlyTheFirstIsInSync(ReplicaPair pair) {
    var scene = new MetadataBackupScenes(pair);
    pair.write(20);
    pair.end(pair.second, "stop");
    scene.backUp();
    return scene;
  }

  public static void oldSettingsDeleteNothingUntilConfirmed() {
    for (String policy : List.of("delete", "compact")) {
      var pair = new ReplicaPair(1);
      var scene = new MetadataBackupScenes(pair);
      pair.set("segment.ms", "1000");
      pair.set("retention.ms", "1000");
      pair.set("cleanup.policy", policy);
      scene.backUp();
      pair.set("retention.ms", "-1");
      pair.set("cleanup.policy", "delete");
      for (int i = 0; i < 4; i++) {
        pair.writeBatch(0);
        pair.run(2);
      }
      scene.restore(pair.first, pair.second);
      pair.run(40);
      pair.expect(pair.written);
      assertThat(scene.status(pair.first).cleanupPaused()).isTrue();

      pair.admin.set(ConfigResource.Type.BROKER, "", MetadataRestores.CONFIRMED, "1").maybeThrow();
      pair.run(300);
      assertThat(pair.site.values(ID)).as(policy).hasSizeLessThan(40);
      assertThat(scene.status(pair.first).cleanupPaused()).isFalse();
    }
  }

  public static void aMovedPartitionStaysOfflineAndItsLogIsReported() {
    var pair = new ReplicaPair(1);
    var scene = new MetadataBackupScenes(pair);
    scene.moveTo(pair.first);
    pair.write(100);
    scene.backUp();
    scene.moveTo(pair.second);
    scene.restore(pair.first, pair.second);
    for (SimulatedNode node : List.of(pair.first, pair.second)) {
      pair.end(node, "power");
      pair.start(node);
    }
    assertThat(
            pair.site
                .read(BrokerReports.MISSING_LOGS, new NoParameters())
                .brokers()
                .get(pair.first.id()))
        .extracting(MissingLog::partition)
        .containsExactly(ID);
    MetadataStatus status = scene.status(pair.second);
    assertThat(status.restores()).isOne();
    assertThat(status.unlistedLogs())
        .extracting(MetadataStatus.UnlistedLog::partition)
        .containsExactly(ID);
    DiskChange.delete(Path.of(status.unlistedLogs().getFirst().folder()))
        .applyTo(pair.second.machine());
    assertThat(scene.status(pair.second).unlistedLogs()).isEmpty();
  }

  public static void remoteRecordsSurviveABackupFromBeforeTheTiering() {
    var bucket = new Bucket(_ -> {});
    var settings = new TreeMap<>(TieredWork.SETTINGS);
    settings.put("rlmm.config.remote.log.metadata.topic.replication.factor", "3");
    // Virtual disks and their backups are on the heap.
    settings.put("log.journal.bytes", "1048576");
    var clusters = new LinkedClusters(2, 1, settings, "east");
    clusters.objectStores(_ -> bucket);
    var pair = new ReplicaPair(1, clusters);
    var scene = new MetadataBackupScenes(pair);
    var tiered =
        new TreeMap<>(
            Map.of(
                "remote.storage.enable", "true", "segment.ms", "500", "local.retention.ms", "500"));
    pair.site.createTopic("earlier", 1, tiered);
    pair.run(3);
    scene.backUp();
    tiered.forEach(pair::set);
    pair.site.createTopic("later", 1, tiered);
    for (int i = 0; i < 4; i++) {
      pair.write(10);
      pair.site.produce(new TopicPartition("later", 0), "a").maybeThrow();
      pair.run(5);
    }
    List<String> segments =
        bucket.below("").keySet().stream().filter(key -> key.endsWith(".log")).toList();
    assertThat(segments).anyMatch(key -> key.contains("later"));

    scene.restore(pair.first, pair.second);
    pair.admin.set(ConfigResource.Type.BROKER, "", MetadataRestores.CONFIRMED, "1").maybeThrow();
    pair.run(120);
    assertThat(bucket.below("").keySet()).containsAll(segments);

    tiered.forEach(pair::set);
    for (SimulatedNode node : List.of(pair.first, pair.second)) {
      var log =
          scene.status(node).unlistedLogs().stream()
              .filter(it -> it.partition().equals(ID))
              .findFirst()
              .orElseThrow();
      pair.end(node, "stop");
      node.beforeNextStart(DiskChange.move(Path.of(log.folder()), ReplicaPair.FOLDER));
    }
    List.of(pair.first, pair.second).forEach(pair::start);
    clusters.await("both replicas are in sync", pair.site.cluster::isWhole);
    clusters.await("all records are read", () -> pair.site.values(ID).equals(pair.written));
  }

  public static void theLogOfADeletedTopicIsNotReported() {
    var pair = new ReplicaPair(1);
    var scene = new MetadataBackupScenes(pair);
    pair.write(10);
    pair.end(pair.second, "kill");
    pair.admin.deleteTopic(ID.topic());
    pair.start(pair.second);
    assertThat(scene.status(pair.second).unlistedLogs()).isEmpty();
    assertThat(scene.status(pair.second).restores()).isZero();
  }

  private void backUp() {
    pair.site.cluster.nodes().forEach(node -> backups.put(node, node.machine().disk().snapshot()));
  }

  /// Starts the controller and these brokers.
  private void restore(SimulatedNode... brokers) {
    backups.forEach((node, backup) -> {
      node.kill();
      node.machine().disk().restore(backup, METADATA_LOG);
      node.onRollback();
    });
    pair.start(pair.site.cluster.nodes().getFirst());
    List.of(brokers).forEach(pair::start);
  }

  private void moveTo(SimulatedNode broker) {
    pair.site.send(AdminRequests.reassign(ID.topic(), 0, List.of(broker.id())));
    pair.run(3);
  }

  private MetadataStatus status(SimulatedNode broker) {
    return pair.site.read(MetadataStatus.OPERATION, new NoParameters()).brokers().get(broker.id());
  }
}
