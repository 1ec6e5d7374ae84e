package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.tiering.catalog.Catalog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// The store is emptied in the end, and no earlier than the trash allows.
public final class CollectorScenes {
  static final int RETENTION_SECONDS = 60;
  static final Map<String, String> OFFLOADED = Map.of("local.retention.bytes", "1");

  /// Three grace periods.
  static final int LISTINGS_SECONDS = 40;

  private static final Map<String, String> WITH_TRASH =
      Map.of("local.retention.bytes", "1", "trash.enable", "true");

  private static final Map<String, String> EXPIRING =
      Map.of("local.retention.bytes", "1", "trash.enable", "true", "retention.ms", "15000");

  private CollectorScenes() {}

  public static void aLateUploadGoesAfterTwoListings() {
    var c = withSegments(OFFLOADED);
    List<String> records = read(c.site, ORDERS);
    List<String> before = segments(c);
    String foreign = before.getFirst().replaceFirst("[^/]+$", "notes.txt");
    put(c, foreign);
    List<String> orphan = addOrphan(c);
    c.run(12);
    assertThat(c.objects()).containsAll(orphan);

    awaitGone(c, orphan);
    assertThat(c.objects()).containsAll(before).contains(foreign);
    c.expect(ORDERS, records);
  }

  public static void aLateUploadOfADeletedTopicGoesAfterARestart() {
    var c = withSegments(OFFLOADED);
    var late = new TreeMap<>(c.bucket.below("segments/"));
    c.delete("orders");
    awaitEmpty(c);
    c.powerCycle();
    late.forEach(c.bucket::put);

    awaitEmpty(c);
  }

  public static void aDeletedTopicExpiresAlthoughTheCatalogHasLostIt() {
    var c = withSegments(WITH_TRASH);
    List<String> objects = segments(c);
    c.delete("orders");
    TierRecoveryScenes.loseCatalog(c);
    c.powerCycle();
    c.run(RETENTION_SECONDS / 2);
    assertThat(c.objects()).containsAll(objects);

    c.run(RETENTION_SECONDS / 2);
    awaitEmpty(c);
  }

  public static void aRestoredTopicWithoutNewUploadsIsCollectedAfterARestart() {
    var c = withSegments(WITH_TRASH);
    announce(c);
    c.run(1);
    c.delete("orders");
    c.powerCycle();

    c.purge("orders");
    awaitEmpty(c);
  }

  public static void retiredSegmentsExpireOnTimeAlthoughTheirLeaderRestarts() {
    var c = withSegments(WITH_TRASH);
    List<String> objects = segments(c);
    c.admin.deleteRecords(ORDERS, 20).maybeThrow();
    c.run(RETENTION_SECONDS - 20);
    c.powerCycle();
    c.run(5);
    assertThat(c.objects()).containsAll(objects);

    c.run(20);
    assertThat(c.objects()).doesNotContainAnyElementsOf(objects);
  }

  public static void aLeaderWithoutTheEntryKeepsItsSegmentsUntilThePurge() {
    var c = withSegments(WITH_TRASH);
    List<String> objects = trimAndMove(c);
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(5);
    assertThat(c.objects()).containsAll(objects);

    c.purge("orders");
    assertThat(c.objects()).doesNotContainAnyElementsOf(objects);
  }

  public static void aFinalTrimErasesTheSegmentsOfEarlierTrims() {
    var c = withSegments(WITH_TRASH);
    List<String> objects = trimAndMove(c);
    c.write(1);
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.admin.deleteRecords(ORDERS, 21).maybeThrow();
    c.admin.set("orders", "trash.enable", "true").maybeThrow();
    c.run(5);

    assertThat(c.objects()).doesNotContainAnyElementsOf(objects);
  }

  public static void aReplicaThatFollowsATrimLateDoesNotMakeItFinal() {
    var c = withSegments(WITH_TRASH);
    List<String> records = read(c.site, ORDERS);
    SimulatedNode other = c.site.cluster.addBroker();
    c.clusters.start();
    c.place(ORDERS, 1, other.id());
    c.run(3);
    c.stop(other.id());
    c.admin.deleteRecords(ORDERS, 20).maybeThrow();
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(2);
    c.startStoppedNodes();
    c.run(8);
    c.place(ORDERS, other.id());
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == other);
    c.run(5);
    c.restore("orders", "copy");
    c.expect(COPY, records);
  }

  public static void disablingTheTrashFreesExpiredSegments() {
    var c = withSegments(EXPIRING);
    awaitExpiry(c);
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(4);
    assertThat(segments(c)).isEmpty();
  }

  public static void aPurgeFreesTheSegmentsThatExpiredAfterItsEntry() {
    var c = withSegments(EXPIRING);
    c.admin.deleteRecords(ORDERS, 3).maybeThrow();
    awaitExpiry(c);
    c.admin.set("orders", "trash.enable", "false").maybeThrow();
    c.run(4);
    assertThat(segments(c)).isNotEmpty();
    c.purge("orders");
    c.run(2);
    assertThat(segments(c)).isEmpty();
  }

  public static void aTrimThatIsPurgedWhileItsTopicIsDeletedGoesAfterTheRestore() {
    var c = withSegments(WITH_TRASH);
    List<String> objects = segments(c);
    c.admin.deleteRecords(ORDERS, 20).maybeThrow();
    c.write(10);
    c.run(3);
    String trim = TrashCluster.list(c.site).entries().getFirst().id();
    c.delete("orders");
    c.purge(trim);
    c.restore("orders", null);
    c.run(4);
    assertThat(segments(c)).isNotEmpty().doesNotContainAnyElementsOf(objects);
  }

  private static void awaitExpiry(TrashCluster c) {
    c.run(20);
    assertThat(read(c.site, ORDERS)).isEmpty();
    assertThat(segments(c)).isNotEmpty();
  }

  public static void aRestoreUnderAnotherNameFreesTheOriginals() {
    for (boolean deletes : List.of(false, true)) {
      var c = withSegments(WITH_TRASH);
      List<String> records = read(c.site, ORDERS);
      List<String> objects = segments(c);
      if (deletes) {
        c.delete("orders");
      } else {
        c.admin.deleteRecords(ORDERS, 20).maybeThrow();
      }
      c.restore("orders", "copy");
      c.run(3);

      assertThat(c.objects()).doesNotContainAnyElementsOf(objects);
      c.expect(COPY, records);
    }
  }

  public static void aFailedRestoreLeavesNoCopies() {
    var c = withSegments(WITH_TRASH);
    c.delete("orders");
    c.bucket.delete(segments(c).getLast(), c.clusters.world.nanos());
    List<String> copied = new ArrayList<>();
    c.bucket.observe((key, _) -> copied.add(key));
    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("remote segments");
    c.run(3);

    assertThat(copied).anyMatch(it -> it.startsWith("segments/copy/"));
    assertThat(c.objects()).noneMatch(it -> it.contains("/copy/"));
  }

  public static void aPurgeErasesTheCopiesOfAnInterruptedRestore() {
    var c = withSegments(WITH_TRASH);
    SimulatedNode node = c.site.leader(ORDERS);
    c.delete("orders");
    var killed = new AtomicBoolean();
    c.bucket.observe((key, _) -> {
      if (key.startsWith("segments/copy/") && !killed.getAndSet(true)) {
        node.kill();
      }
    });
    assertThatThrownBy(() -> c.restore("orders", "copy"));
    c.startStoppedNodes();
    assertThat(c.objects()).anyMatch(it -> it.startsWith("segments/copy/"));

    c.purge("orders");
    c.run(2);
    assertThat(c.objects()).noneMatch(it -> it.startsWith("segments/"));
    awaitEmpty(c);
  }

  private static List<String> trimAndMove(TrashCluster c) {
    List<String> objects = segments(c);
    c.admin.deleteRecords(ORDERS, 20).maybeThrow();
    SimulatedNode other = c.site.cluster.addBroker();
    c.clusters.start();
    c.place(ORDERS, other.id());
    c.clusters.await("the move", () -> c.site.leader(ORDERS) == other);
    return objects;
  }

  /// One broker, with 20 records.
  static TrashCluster withSegments(Map<String, String> settings) {
    var c =
        TierRecoveryScenes.tiered(
            settings, Map.of("trash.retention.ms", RETENTION_SECONDS + "000"));
    c.write(20);
    c.run(3);
    assertThat(segments(c)).isNotEmpty();
    return c;
  }

  /// Repeats the catalog's records without their headers, as `tier restore` writes them.
  static void announce(TrashCluster c) {
    var catalog = new TopicPartition(Catalog.TOPIC, 0);
    var records =
        c.site.records(catalog).stream()
            .map(it -> new SimpleRecord(-1, null, it.value()))
            .toArray(SimpleRecord[]::new);
    c.site.produce(catalog, MemoryRecords.withRecords(Compression.NONE, records)).maybeThrow();
  }

  static List<String> segments(TrashCluster c) {
    return List.copyOf(c.bucket.below("segments/orders/").keySet());
  }

  /// An object and a pending record of a segment that the catalog lacks.
  static List<String> addOrphan(TrashCluster c) {
    String folder = "/orders/" + c.site.topicId("orders") + "/0/";
    String id = "8lOqkjHfR5S_razkKzO8tg";
    List<String> keys =
        List.of(
            "segments" + folder + "00000000000000000007-" + id + ".000.log",
            "manifests" + folder + id + ".pending");
    keys.forEach(key -> put(c, key));
    return keys;
  }

  static void put(TrashCluster c, String key) {
    long now = c.clusters.world.nanos();
    var writer = c.bucket.below("").values().iterator().next().writer();
    c.bucket.put(key, new Bucket.Stored(ByteBuffer.allocate(40), true, writer, now, now));
  }

  static void awaitGone(TrashCluster c, List<String> keys) {
    c.clusters.await(
        "the deletion of " + keys, () -> keys.stream().noneMatch(c.objects()::contains));
  }

  private static void awaitEmpty(TrashCluster c) {
    c.clusters.await(
        "an empty store", () -> c.objects().stream().noneMatch(it -> it.contains("/orders/")));
  }
}
