package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.virtual.VirtualDisk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A cluster with the topic `orders`, whose first partition has a segment every second.
final class TrashCluster {
  static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  static final TopicPartition COPY = new TopicPartition("copy", 0);
  static final Map<String, String> QUICK =
      Map.of("log.retention.check.interval.ms", "500", "log.segment.delete.delay.ms", "500");

  final LinkedClusters clusters;
  final Site site;
  final SiteAdmin admin;
  final Bucket bucket = new Bucket(_ -> {});
  private int written;

  TrashCluster(
      int nodes,
      Map<String, String> properties,
      Map<String, String> settings,
      String... otherSites) {
    clusters =
        new LinkedClusters(
            1,
            nodes,
            properties,
            Stream.concat(Stream.of("east"), Stream.of(otherSites)).toArray(String[]::new));
    clusters.objectStores(_ -> bucket);
    clusters.start();
    site = clusters.site("east");
    admin = new SiteAdmin(clusters, site);
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(Map.of("segment.ms", "1000", "segment.jitter.ms", "500"));
    site.createTopic("orders", 2, all);
    run(1);
  }

  void run(int seconds) {
    clusters.world.runFor(seconds * LinkedClusters.SECOND);
  }

  /// Writes records with three keys in turn.
  void write(int records) {
    for (int i = 0; i < records; i++, written++) {
      site.produce(
              ORDERS,
              MemoryRecords.withRecords(
                  Compression.NONE,
                  new SimpleRecord(
                      clusters.world.clock().wallMs(),
                      Utils.utf8("k" + written % 3),
                      Utils.utf8("v" + written))))
          .maybeThrow();
      clusters.world.runFor(200 * LinkedClusters.MS);
    }
  }

  /// `OFFSET=VALUE` of each committed record.
  static List<String> read(Site site, TopicPartition partition) {
    return site.records(partition).stream()
        .map(it -> it.offset() + "=" + Utils.utf8(it.value()))
        .toList();
  }

  void expect(TopicPartition partition, List<String> records) {
    clusters.await(partition + " has " + records, () -> read(site, partition).equals(records));
  }

  static TrashOperations.Listing list(Site site) {
    return site.read(TrashOperations.LIST, new NoParameters());
  }

  List<String> causes() {
    return list(site).entries().stream().map(TrashEntry::cause).toList();
  }

  void restore(String name, String as, String... accept) {
    site.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore(name, null, as, List.of(), List.of(accept)));
    run(1);
  }

  void purge(String name, String... accept) {
    site.apply(TrashOperations.PURGE, new TrashOperations.Purge(name, null, List.of(accept)));
    run(2);
  }

  void delete(String topic) {
    admin.deleteTopic(topic);
    run(2);
  }

  void powerCycle() {
    site.cluster.nodes().forEach(SimulatedNode::powerOff);
    startStoppedNodes();
  }

  void killAndRestart() {
    site.cluster.nodes().stream().filter(SimulatedNode::isUp).forEach(SimulatedNode::kill);
    startStoppedNodes();
  }

  void startStoppedNodes() {
    clusters.start();
    clusters.await("all replicas are in sync", site.cluster::isWhole);
    run(1);
    reconnect();
  }

  /// The first request after a restart finds the old connection broken.
  void reconnect() {
    site.cluster
        .nodes()
        .forEach(node -> {
          var _ = catchThrowable(() -> site.send(node, new ListGroupsRequestData()));
        });
  }

  SimulatedNode node(int id) {
    return site.cluster.nodes().get(id - 1);
  }

  void stop(int id) {
    node(id).stop();
    run(3);
  }

  /// Moves a partition, and waits for that.
  void place(TopicPartition partition, Integer... replicas) {
    site.send(AdminRequests.reassign(partition.topic(), partition.partition(), List.of(replicas)));
    run(3);
  }

  List<HealthReport.Entry> problems() {
    return site.read(HealthReport.OPERATION, new NoParameters()).problems();
  }

  /// The files of all nodes, and the objects, that contain this text.
  List<String> search(String text) {
    List<String> found = new ArrayList<>();
    for (SimulatedNode node : site.cluster.nodes()) {
      VirtualDisk disk = node.machine().disk();
      disk.filesBelow(Path.of("/")).stream()
          .filter(file -> contains(disk.peek(file), text))
          .forEach(file -> found.add(node.id() + ":" + file));
    }
    bucket
        .below("")
        .forEach((key, object) -> {
          if (contains(Utils.toArray(object.content().duplicate()), text)) {
            found.add("store:" + key);
          }
        });
    return found;
  }

  private static boolean contains(byte[] content, String text) {
    return new String(content, StandardCharsets.ISO_8859_1).contains(text);
  }

  VirtualDisk disk() {
    return site.cluster.nodes().getFirst().machine().disk();
  }

  List<Path> files(String part) {
    return disk().filesBelow(Path.of("/")).stream()
        .filter(it -> it.toString().contains(part))
        .toList();
  }

  Collection<String> objects() {
    return bucket.below("").keySet();
  }
}
