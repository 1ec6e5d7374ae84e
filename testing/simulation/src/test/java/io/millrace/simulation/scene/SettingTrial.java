package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.Scenario;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A short life of a cluster with unusual settings. It fails as soon as a loop spins.
final class SettingTrial {

  /// A loop that spins has three times as many steps, and timers of 1 ms cause far fewer.
  private static final int MAX_EVENTS_PER_SECOND = 100_000;

  private static final int MAX_START_SECONDS = 1_200;
  private static final long DISK_BYTES = 256 << 20;

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition LATEST = new TopicPartition("latest", 0);
  private static final TopicPartition ARCHIVE = new TopicPartition("archive", 0);
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
  private static final List<TopicPartition> PARTITIONS = List.of(ORDERS, LATEST, ARCHIVE);
  private static final List<String> VALUES = List.of("a", "b", "c");

  /// The smallest arrangement in which a setting has an effect.
  enum Layout {
    SINGLE,
    REPLICATED,
    LINKED
  }

  final Site site;
  final SiteAdmin admin;

  private final Layout layout;
  private final LinkedClusters clusters;
  private long events;
  private long second;
  private long eventsInSecond;

  SettingTrial(Layout layout, Map<String, String> settings) {
    this.layout = layout;
    Map<String, String> all = new TreeMap<>();
    all.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
    all.put("auto.leader.rebalance.enable", "true");
    all.putAll(settings);
    clusters =
        new LinkedClusters(
            2,
            Scenario.parse("faults=none workloads=background")
                .withNodes(layout == Layout.REPLICATED ? 3 : 1),
            name -> {
              all.put("tier.store", "file:/" + name);
              return all;
            },
            layout == Layout.LINKED ? List.of("east", "west") : List.of("east"));
    Map<Character, Bucket> buckets = new TreeMap<>();
    clusters.objectStores(
        node -> buckets.computeIfAbsent(node.charAt(0), _ -> new Bucket(_ -> {})));
    clusters.world.afterEvent(this::count);
    site = clusters.site("east");
    admin = new SiteAdmin(clusters, site);
    // The journal's size follows that of its disk, which is in memory here.
    firstNode().machine().disk().faults().capacity(DISK_BYTES);
  }

  private void count() {
    events++;
    long now = clusters.world.nanos() / LinkedClusters.SECOND;
    eventsInSecond = now == second ? eventsInSecond + 1 : 0;
    second = now;
    if (eventsInSecond > MAX_EVENTS_PER_SECOND) {
      throw new AssertionError("a loop spins");
    }
  }

  SimulatedNode firstNode() {
    return site.cluster.nodes().getFirst();
  }

  SettingTrial start() {
    clusters.sites().forEach(each -> each.cluster.startAll());
    clusters.world.runUntil(site.cluster::allReady, MAX_START_SECONDS * LinkedClusters.SECOND);
    clusters.start();
    return this;
  }

  /// Writes to a plain, a compacted and a tiered topic, and uses each coordinator.
  void write(Map<String, String> topicSettings) {
    create(ORDERS, Map.of(), topicSettings);
    create(LATEST, Map.of("cleanup.policy", "compact", "segment.ms", "500"), topicSettings);
    create(ARCHIVE, Map.of("remote.storage.enable", "true", "segment.ms", "500"), topicSettings);
    for (String value : VALUES) {
      for (TopicPartition partition : PARTITIONS) {
        var record =
            new SimpleRecord(clusters.world.clock().wallMs(), Utils.utf8(value), Utils.utf8(value));
        assertThat(site.produce(partition, MemoryRecords.withRecords(Compression.NONE, record)))
            .isEqualTo(Errors.NONE);
      }
      idle(1);
    }
    admin.commit("billing", ORDERS, 1);
    switch (layout) {
      case SINGLE -> {
        create(PAYMENTS, Map.of(), topicSettings);
        admin.beginTransaction("payer", PAYMENTS, "a").run();
        admin.setShareStart("workers", ORDERS, 1);
        admin.shareHeartbeats("workers", "orders", 0);
        admin.heartbeats("readers", 0);
        admin.deleteTopic(PAYMENTS.topic());
      }
      case LINKED -> clusters.site("west").apply(LinkOperations.CREATE, LinkPair.SPEC);
      case REPLICATED -> {}
    }
  }

  private void create(TopicPartition partition, Map<String, String> own, Map<String, String> more) {
    Map<String, String> all = new TreeMap<>(own);
    all.putAll(more);
    site.createTopic(partition.topic(), 1, all);
  }

  /// Returns the number of events meanwhile.
  long idle(int seconds) {
    long before = events;
    clusters.world.runFor(seconds * LinkedClusters.SECOND);
    return events - before;
  }

  void expectNothingLost() {
    clusters.await("all replicas are in sync", site.cluster::isWhole);
    PARTITIONS.forEach(it -> assertThat(site.values(it)).as("%s", it).isEqualTo(VALUES));
    if (layout == Layout.SINGLE) {
      clusters.await("the offset", () -> admin.committed("billing") == 1);
    } else if (layout == Layout.LINKED) {
      assertThat(clusters.site("west").values(ORDERS)).isEqualTo(VALUES);
    }
  }

  /// The files of the first node whose path matches.
  long files(String regex) {
    return firstNode().machine().disk().filesBelow(Path.of("/")).stream()
        .filter(file -> file.toString().matches(regex))
        .count();
  }

  void restart() {
    firstNode().kill();
    idle(1);
    clusters.start();
  }
}
