package io.millrace.acceptance.year;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Judges the site after an operation.
final class Audit {
  /// A group that commits at the end of each audit, and so has no members during an operation.
  static final String IDLE_GROUP = "reports";

  private final Set<String> ignoredWarnings = new HashSet<>();

  Audit(Shape shape) {
    // They are true on an overloaded machine, or of a group whose member restarts often.
    ignoredWarnings.addAll(
        List.of("clock", "loop_saturated", "sync_latency", "hot_partition", "group_rebalancing"));
    if (shape.smallDisks()) {
      ignoredWarnings.addAll(List.of("disk_filling", "trash_evicted"));
    }
  }

  /// The applications must continue, and the applications' topics and the idle group must have what
  /// the ledger requires. It leaves the producers resting.
  static void checkApplications(Site site) {
    site.applications.start();
    site.applications.rest();
    compare(site, Applications.TOPICS);
    var found = committed(site.primary);
    var expected = Map.copyOf(site.committed);
    site.committed.putAll(site.primary.offsets(Applications.TOPICS, OffsetSpec.latest()));
    try (var consumer = site.applicationClients().consumer("group.id", IDLE_GROUP)) {
      consumer.commitSync(
          site.committed.entrySet().stream()
              .collect(toMap(Map.Entry::getKey, it -> new OffsetAndMetadata(it.getValue()))));
    }
    assertThat(found).as("the offsets of group " + IDLE_GROUP).containsAllEntriesOf(expected);
  }

  static Map<TopicPartition, Long> committed(Cluster cluster) {
    return cluster.administrator().committed(IDLE_GROUP).entrySet().stream()
        .collect(toMap(Map.Entry::getKey, it -> it.getValue().offset()));
  }

  static void compare(Site site, Collection<String> topics) {
    read(site.primary, site.applicationClients(), topics)
        .forEach((topic, entries) ->
            site.ledger.compare(topic, entries, topic.startsWith(Applications.STOCK)));
  }

  /// All committed records of these topics.
  static Map<String, List<Ledger.Entry>> read(
      Cluster cluster, Clients clients, Collection<String> topics) {
    Map<String, List<Ledger.Entry>> read = new TreeMap<>();
    topics.forEach(it -> read.put(it, new ArrayList<>()));
    if (topics.isEmpty()) {
      return read;
    }
    Map<TopicPartition, Long> ends = cluster.offsets(topics, OffsetSpec.latest());
    try (var consumer =
        clients.consumer("isolation.level", "read_committed", "fetch.max.wait.ms", 50)) {
      consumer.assign(ends.keySet());
      Await.until(
          "all partitions are read",
          Wait.PATIENCE,
          () -> {
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(it -> read.get(it.topic()).add(Ledger.Entry.of(it)));
            return ends.keySet().stream()
                .filter(it -> consumer.position(it) < ends.get(it))
                .toList();
          },
          List::isEmpty);
    }
    return read;
  }

  /// Deletes all tiered topics for good. The store must then have no segment.
  static void checkStoreFreed(Site site) {
    site.applications.finish();
    List<String> tiered = Setup.tieredTopics(site);
    Stream.concat(List.copyOf(site.otherTopics).stream(), tiered.stream())
        .filter(topic -> tiered.stream().anyMatch(topic::startsWith))
        .forEach(it -> Mistakes.erase(site, it));
    Path segments = site.directory.resolve("store/segments");
    Wait.until(
        "the store is freed",
        () -> Suite.walk(segments).filter(Files::isRegularFile).limit(3).toList(),
        List::isEmpty);
  }

  /// `health --strict` must pass without a warning. Each kind of warning fails only one audit.
  void checkHealth(Cluster cluster) throws IOException {
    try {
      Wait.until("health of " + cluster.name, () -> complaints(cluster), List::isEmpty);
    } catch (AssertionError e) {
      cluster.json("health").path("problems").forEach(it -> ignoredWarnings.add(kind(it)));
      throw e;
    }
  }

  private List<JsonNode> complaints(Cluster cluster) throws IOException {
    JsonNode health = cluster.json("health --strict");
    removeStrayFolders(cluster, health.path("problems").toString());
    if (cluster.isUpgraded() && !health.path("strictly_healthy").asBoolean()) {
      return List.of(health);
    }
    return health
        .path("problems")
        .valueStream()
        .filter(it -> !ignoredWarnings.contains(kind(it)))
        .filter(it -> cluster.isUpgraded() || !kind(it).equals("replicas_unsynced"))
        .toList();
  }

  /// A broker that returns after its repair keeps a folder whose last records it cannot show to be
  /// uncommitted. The topics are complete, so the remedy is to remove it.
  private static void removeStrayFolders(Cluster cluster, String problems) {
    cluster.brokers().stream()
        .filter(it -> it.repaired)
        .flatMap(Host::folders)
        .filter(it -> it.toString().endsWith("-stray") && problems.contains("" + it.getFileName()))
        .forEach(Suite::delete);
  }

  private static String kind(JsonNode problem) {
    return problem.path("kind").asText();
  }
}
