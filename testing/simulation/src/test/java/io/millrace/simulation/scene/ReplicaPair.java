package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.Stage.SECOND;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.ReplicaConflict;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// One synced partition on two brokers, beside a controller that stays up.
final class ReplicaPair {

  static final TopicPartition ID = new TopicPartition("orders", 0);
  static final Path FOLDER = Path.of("/data/orders-0");

  final LinkedClusters clusters;
  final Site site;
  final SiteAdmin admin;
  final SimulatedNode first;
  final SimulatedNode second;
  final List<String> written = new ArrayList<>();

  ReplicaPair(int minInSync) {
    this(
        minInSync,
        new LinkedClusters(
            2,
            1,
            Map.of("log.flush.interval.messages", "1", "log.journal.bytes", "1048576"),
            "east"));
  }

  ReplicaPair(int minInSync, LinkedClusters clusters) {
    this.clusters = clusters;
    site = clusters.site("east");
    admin = new SiteAdmin(clusters, site);
    first = site.cluster.addBroker();
    second = site.cluster.addBroker();
    clusters.start();
    var topic =
        new CreatableTopic()
            .setName(ID.topic())
            .setNumPartitions(-1)
            .setReplicationFactor((short) -1);
    topic
        .assignments()
        .add(new CreatableReplicaAssignment().setBrokerIds(List.of(first.id(), second.id())));
    var request = new CreateTopicsRequestData().setTimeoutMs(5_000);
    request.topics().add(topic);
    site.send(request);
    set("min.insync.replicas", Integer.toString(minInSync));
  }

  void set(String key, String value) {
    admin.set(ID.topic(), key, value).maybeThrow();
    run(1);
  }

  void run(int seconds) {
    clusters.world.runFor(seconds * SECOND);
  }

  /// Writes batches of ten records with distinct keys.
  void write(int records) {
    for (int i = 0; i < records; i += 10) {
      writeBatch(written.size());
    }
  }

  void writeBatch(int firstKey) {
    SimpleRecord[] batch = new SimpleRecord[10];
    for (int i = 0; i < batch.length; i++) {
      written.add(Integer.toString(10_000 + written.size()));
      batch[i] =
          new SimpleRecord(
              clusters.world.clock().wallMs(),
              Utils.utf8("k" + (10_000 + firstKey + i)),
              Utils.utf8(written.getLast()));
    }
    site.produce(ID, MemoryRecords.withRecords(Compression.NONE, batch)).maybeThrow();
  }

  /// @param how `stop`, `kill` or `power`
  void end(SimulatedNode node, String how) {
    switch (how) {
      case "stop" -> node.stop();
      case "kill" -> node.kill();
      default -> node.powerOff();
    }
    clusters.await(
        "the broker is fenced", () -> !node.isUp() && site.cluster.fenced().contains(node.id()));
  }

  void start(SimulatedNode node) {
    node.start();
    clusters.await("the broker is ready", node::isReady);
  }

  static Partition replica(SimulatedNode node) {
    return Objects.requireNonNull(Objects.requireNonNull(node.assembly()).hosted().partition(ID));
  }

  List<ReplicaConflict> conflicts(SimulatedNode node) {
    return site.read(BrokerReports.CONFLICTS, new NoParameters())
        .brokers()
        .getOrDefault(node.id(), List.of());
  }

  void expect(List<String> values) {
    clusters.await("both replicas are in sync", site.cluster::isWhole);
    run(1);
    List<String> read = site.values(ID);
    check(read.equals(values), "read " + read.size() + " records instead of " + values.size());
  }
}
