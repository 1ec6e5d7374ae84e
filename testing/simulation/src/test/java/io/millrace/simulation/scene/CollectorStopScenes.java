package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.CollectorScenes.LISTINGS_SECONDS;
import static io.millrace.simulation.scene.CollectorScenes.OFFLOADED;
import static io.millrace.simulation.scene.CollectorScenes.addOrphan;
import static io.millrace.simulation.scene.CollectorScenes.awaitGone;
import static io.millrace.simulation.scene.CollectorScenes.put;
import static io.millrace.simulation.scene.CollectorScenes.segments;
import static io.millrace.simulation.scene.CollectorScenes.withSegments;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.virtual.DiskSnapshot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// One scene for each condition that stops the collector of remote objects.
public final class CollectorStopScenes {
  private static final TopicPartition CATALOG = new TopicPartition(Catalog.TOPIC, 0);

  private CollectorStopScenes() {}

  public static void aGapKeepsTheObjectsThatMayFillIt() {
    var c = withSegments(OFFLOADED);
    var outdated = new TreeMap<>(c.bucket.below("manifests/"));
    c.write(20);
    c.run(3);
    List<String> objects = segments(c);
    List.copyOf(c.bucket.below("manifests/").keySet())
        .forEach(key -> c.bucket.delete(key, c.clusters.world.nanos()));
    outdated.forEach(c.bucket::put);
    TierRecoveryScenes.loseCatalog(c);

    expectKept(c, objects);
  }

  public static void aDamagedManifestKeepsTheObjectsThatItMayList() {
    var c = withSegments(OFFLOADED);
    String damaged = folder(c, "manifests") + "0000000000-999999999999999.manifest";
    put(c, damaged);
    List<String> orphan = addOrphan(c);
    expectKept(c, orphan);

    c.bucket.delete(damaged, c.clusters.world.nanos());
    awaitGone(c, orphan);
  }

  public static void theSegmentsOfALostHistoryStayUntilTheLogStartPassesThem() {
    var c = withSegments(Map.of());
    List<String> before = segments(c);
    DiskSnapshot snapshot = c.disk().snapshot();
    c.write(20);
    c.run(3);
    List<String> undone = segments(c).stream().filter(it -> !before.contains(it)).toList();
    TierRecoveryScenes.restore(c, snapshot);
    c.write(30);
    expectKept(c, undone);

    c.admin.deleteRecords(ORDERS, 50).maybeThrow();
    awaitGone(c, undone);
  }

  public static void anUnconfirmedRestoreKeepsTrimmedSegments() {
    var c = withSegments(OFFLOADED);
    whileUnconfirmed(c, () -> c.admin.deleteRecords(ORDERS, 20).maybeThrow());
  }

  public static void anUnconfirmedRestoreKeepsADeletedTopic() {
    var c = withSegments(OFFLOADED);
    whileUnconfirmed(c, () -> c.delete("orders"));
  }

  private static void whileUnconfirmed(TrashCluster c, Runnable removal) {
    List<String> objects = segments(c);
    c.admin.sendToController(
        LinkUpdate.of(MetadataRestores.raise(c.site.cluster.image(), 1)).toRequest());
    c.run(1);
    removal.run();
    expectKept(c, objects);

    c.admin.set(ConfigResource.Type.BROKER, "", MetadataRestores.CONFIRMED, "1").maybeThrow();
    awaitGone(c, objects);
  }

  public static void anotherOwnerKeepsItsObjects() {
    var c = withSegments(OFFLOADED);
    put(c, folder(c, "owners") + "0001000000-other.owner");
    addOrphan(c);
    List<String> objects = segments(c);
    expectKept(c, objects);

    c.delete("orders");
    expectKept(c, objects);
  }

  /// `tier restore` announces the segments, and fails before it creates the topic.
  public static void announcedSegmentsOutliveTheEarlierDeletionOfTheirTopic() {
    var c = withSegments(Map.of("trash.enable", "true"));
    List<String> objects = segments(c);
    c.delete("orders");
    CollectorScenes.announce(c);

    c.run(CollectorScenes.RETENTION_SECONDS);
    expectKept(c, objects);
  }

  public static void segmentsStayWhileAnElectableReplicaHasALowerStart() {
    var c = withSegments(OFFLOADED);
    SimulatedNode leader = c.site.leader(ORDERS);
    SimulatedNode first = c.site.cluster.addBroker();
    SimulatedNode second = c.site.cluster.addBroker();
    c.clusters.start();
    c.place(ORDERS, first.id(), second.id());
    c.clusters.await("the move", () -> c.site.leader(ORDERS) != leader);
    c.run(3);
    List<String> objects = segments(c);
    c.clusters.world.network().cut(first.name(), second.name());
    c.admin.set("orders", "retention.ms", "1").maybeThrow();
    c.run(2);
    assertThat(c.site.leaderReplica(ORDERS).logStartOffset()).isPositive();
    assertThat(c.objects()).containsAll(objects);

    c.clusters.heal();
    awaitGone(c, objects);
  }

  /// The successor compacts, but cannot replace its manifest.
  public static void aDeposedLeaderKeepsWhatItsSuccessorsManifestLists() {
    var c = withSegments(Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"));
    SimulatedNode controller = c.site.leader(CATALOG);
    SimulatedNode deposed = c.site.cluster.addBroker();
    SimulatedNode successor = c.site.cluster.addBroker();
    SimulatedNode catalog = c.site.cluster.addBroker();
    c.clusters.start();
    c.site.send(AdminRequests.reassign(Catalog.TOPIC, 0, List.of(catalog.id())));
    c.place(ORDERS, deposed.id(), successor.id());
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == deposed);
    c.run(3);
    c.clusters.world.network().cut(deposed.name(), controller.name());
    c.clusters.await("an election", () -> c.site.leader(ORDERS) == successor);
    c.run(3);
    List<String> objects = segments(c);
    var losing = new AtomicBoolean(true);
    c.bucket.observe((key, object) -> {
      if (losing.get()
          && object != null
          && key.endsWith(".manifest")
          && object.writer().name().equals(successor.name())) {
        c.bucket.delete(key, c.clusters.world.nanos());
      }
    });
    c.admin.set("orders", "min.compaction.lag.ms", "0").maybeThrow();
    c.run(10);
    assertThat(segments(c)).containsAll(objects).hasSizeGreaterThan(objects.size());

    losing.set(false);
    c.clusters.heal();
    awaitGone(c, objects.subList(0, 1));
  }

  private static String folder(TrashCluster c, String root) {
    return root + "/orders/" + c.site.topicId("orders") + "/0/";
  }

  private static void expectKept(TrashCluster c, List<String> objects) {
    c.run(LISTINGS_SECONDS);
    assertThat(c.objects()).containsAll(objects);
  }
}
