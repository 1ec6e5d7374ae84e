package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.log.inspect.DirectoryInspection;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.tier.TieredWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/// Topics with unusual legal names, among them those of the node's own files and objects.
public final class TopicNameScenes {
  private static final List<String> PARTS =
      List.of(
          ".",
          "..",
          "-",
          "_",
          "__",
          "0",
          "-0",
          "007",
          ".millrace",
          "_journal",
          ".lock",
          "-delete",
          "-stray",
          "-future",
          "." + "0f".repeat(16),
          ".log",
          ".tmp",
          ".deleted",
          "checkpoint",
          "meta.properties",
          "remote-log-index-cache",
          "__cluster_metadata-0",
          "__consumer_offsets-",
          "segments",
          "manifests",
          ".manifest",
          "backups");
  private static final List<String> NAMES = names();
  private static final List<String> VALUES = List.of("a", "b", "c");
  private static final String FIRST = "/data";
  private static final String SECOND = "/data1";

  private final TrashCluster cluster;
  private final Site site;

  private TopicNameScenes(Map<String, String> settings, String... otherSites) {
    Map<String, String> properties =
        new TreeMap<>(otherSites.length == 0 ? TieredWork.SETTINGS : Map.of());
    properties.put("log.dirs", FIRST + "," + SECOND);
    cluster = new TrashCluster(1, properties, Map.of(), otherSites);
    site = cluster.site;
    NAMES.forEach(name -> site.createTopic(name, 1, settings));
    for (String value : VALUES) {
      partitions().forEach(partition -> site.produce(partition, value).maybeThrow());
      cluster.run(2);
    }
  }

  /// Each part alone, chains of parts, and the longest names. None collides with another.
  private static List<String> names() {
    List<String> names = new ArrayList<>(PARTS);
    names.addAll(
        List.of(".orders", "...", ".".repeat(249), "x".repeat(248) + 1, "x".repeat(248) + 2));
    var random = new Random(1);
    for (int i = 0; i < 30; i++) {
      names.add(String.join("", random.ints(3, 0, PARTS.size()).mapToObj(PARTS::get).toList()));
    }
    Map<String, String> distinct = new TreeMap<>();
    names.stream()
        .filter(Topic::isValid)
        .forEach(name -> distinct.putIfAbsent(Topic.unifyCollisionChars(name), name));
    return List.copyOf(distinct.values());
  }

  private static Stream<TopicPartition> partitions() {
    return NAMES.stream().map(name -> new TopicPartition(name, 0));
  }

  private static void expectRecords(Site site) {
    partitions().forEach(it -> assertThat(site.values(it)).as(it.topic()).isEqualTo(VALUES));
  }

  public static void allTopicsSurviveRestartsAndAreInspected() throws IOException {
    var scene = new TopicNameScenes(Map.of());
    scene.cluster.killAndRestart();
    expectRecords(scene.site);
    scene.cluster.stop(1);

    List<TopicPartition> inspected = new ArrayList<>();
    for (String directory : List.of(FIRST, SECOND)) {
      var disk = scene.cluster.clusters.world.node("east1").disk();
      DirectoryInspection.of(disk, Path.of(directory), _ -> {})
          .partitions()
          .forEach(it -> inspected.add(it.partition()));
    }
    scene.cluster.startStoppedNodes();

    assertThat(inspected).containsAll(partitions().toList());
    expectRecords(scene.site);
    assertThat(scene.cluster.problems()).allMatch(it -> it.kind().equals("exposure"));
  }

  public static void allTopicsReturnFromTheTrashAfterARestart() {
    var scene = new TopicNameScenes(Map.of());
    NAMES.forEach(scene.cluster.admin::deleteTopic);
    scene.cluster.run(2);
    scene.cluster.killAndRestart();

    assertThat(TrashCluster.list(scene.site).entries())
        .extracting(TrashEntry::name)
        .containsExactlyInAnyOrderElementsOf(NAMES);
    NAMES.forEach(name -> scene.cluster.restore(name, null));
    expectRecords(scene.site);
  }

  public static void aRestartRemovesTheFoldersOfAllDeletedTopics() {
    var scene = new TopicNameScenes(Map.of());
    scene.cluster.node(1).configure(Map.of("trash.retention.ms", "0"));
    scene.cluster.killAndRestart();
    NAMES.forEach(scene.cluster.admin::deleteTopic);
    assertThat(scene.cluster.files("/.orders-0.")).isNotEmpty();

    scene.cluster.killAndRestart();
    scene.cluster.run(5);

    assertThat(scene.cluster.files("-delete/")).isEmpty();
    assertThat(scene.cluster.files("/.orders-0.")).isEmpty();
  }

  public static void allTopicsAreReadFromTheObjectStoreAfterARestart() {
    var scene =
        new TopicNameScenes(
            Map.of(
                "remote.storage.enable", "true", "segment.ms", "1000", "local.retention.ms", "1"));
    scene.cluster.run(10);
    scene.cluster.killAndRestart();

    for (String name : NAMES) {
      assertThat(scene.cluster.objects()).anyMatch(key -> key.startsWith("segments/" + name + "/"));
      assertThat(scene.cluster.files("/" + name + "-0/" + "0".repeat(20) + ".log")).isEmpty();
    }
    expectRecords(scene.site);
  }

  public static void movesOfAllTopicsContinueAfterARestart() {
    var scene = new TopicNameScenes(Map.of());
    String rate = "replica.alter.log.dirs.io.max.bytes.per.second";
    scene.cluster.admin.set(ConfigResource.Type.BROKER, "1", rate, "200").maybeThrow();
    partitions()
        .forEach(
            it -> Requests.error(scene.site.send(AdminRequests.move(it, SECOND))).maybeThrow());
    scene.cluster.run(1);
    assertThat(scene.cluster.files("-future/")).isNotEmpty();

    scene.cluster.killAndRestart();
    scene.cluster.run(60);

    partitions()
        .forEach(it ->
            assertThat(scene.cluster.files(SECOND + "/" + it + "/")).as(it.topic()).isNotEmpty());
    expectRecords(scene.site);
  }

  public static void allTopicsAreBackedUpAndMirrored() {
    var scene = new TopicNameScenes(Map.of(), "west");
    Site west = scene.cluster.clusters.site("west");

    west.apply(LinkOperations.CREATE, LinkSpec.of("dr", "east", NAMES));
    scene.cluster.run(10);
    west.cluster.nodes().getFirst().kill();
    scene.cluster.startStoppedNodes();

    expectRecords(west);
    assertThat(scene.site.read(RecoveryOperations.BACKUP, new NoParameters()).contents().topics())
        .extracting(it -> it.name())
        .containsAll(NAMES);
  }
}
