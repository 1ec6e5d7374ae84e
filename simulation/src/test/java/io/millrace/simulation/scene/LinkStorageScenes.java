package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.tier.TieredWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/// Links of compacted and tiered topics.
public final class LinkStorageScenes {
  private static final Map<String, String> COMPACTED =
      Map.of(
          "cleanup.policy",
          "compact",
          "segment.ms",
          "500",
          "delete.retention.ms",
          "1000",
          "min.cleanable.dirty.ratio",
          "0");

  private LinkStorageScenes() {}

  public static void aMirrorThatMissedATombstoneCopiesAgain() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(
        pair,
        () ->
            pair.east.records(ORDERS).stream()
                .noneMatch(record -> Utils.utf8(record.key()).equals("a")));

    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
    assertThat(pair.west.values(ORDERS)).doesNotContain("a");
  }

  public static void healingRestoresAValueThatTheTailHadReplaced() {
    var pair = new LinkPair(1).mirroring(COMPACTED);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    overwrite(pair, "newer");
    writeUntil(pair, () -> !pair.east.values(ORDERS).contains("a"));
    pair.failOver();

    pair.heal();

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
  }

  public static void remoteSegmentsAreMirroredAndATieredTailIsSaved() {
    var pair = tiered(name -> "file:/" + name);
    pair.east.createTopic(
        "orders",
        1,
        Map.of("remote.storage.enable", "true", "segment.ms", "500", "local.retention.ms", "500"));
    pair.write(pair.east, "a");
    writeUntil(pair, () -> localStart(pair.east) > 1);
    pair.west.apply(LinkOperations.CREATE, SPEC);
    List<String> kept = new ArrayList<>(values(pair, pair.east));
    pair.await(() -> localStart(pair.west) > 0 && values(pair, pair.west).equals(kept));

    pair.clusters.isolate(pair.east);
    writeUntil(pair, () -> localStart(pair.east) > kept.size() + 1);
    long tail = pair.east.leaderReplica(ORDERS).logEndOffset() - kept.size();
    pair.failOver();
    pair.write(pair.west, "b");
    kept.add("b");

    assertThat(pair.heal().tails()).map(SavedTail::records).containsExactly(tail);
    pair.await(() -> localStart(pair.east) == kept.size());
    assertThat(values(pair, pair.east)).isEqualTo(kept);
  }

  public static void aCompactedTieredFormerPrimaryAsksForANewCopy() {
    var pair =
        tiered(name -> "file:/" + name)
            .mirroring(
                Map.of(
                    "cleanup.policy",
                    "compact",
                    "remote.storage.enable",
                    "true",
                    "segment.ms",
                    "500",
                    "local.retention.ms",
                    "500"));
    pair.clusters.isolate(pair.east);
    overwrite(pair, "newer");
    writeUntil(pair, () -> localStart(pair.east) > 2);
    pair.failOver();
    pair.clusters.heal();
    pair.await(() -> String.valueOf(pair.status(pair.east)).contains("needs a new copy"));
    assertThat(pair.east.values(new TopicPartition("orders.diverged", 0))).contains("newer");

    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    pair.east.apply(LinkOperations.DELETE, LINK);
    pair.runSeconds(2);
    pair.east.apply(LinkOperations.CREATE, SPEC.withRemote("west"));

    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a")));
  }

  public static void aSharedBucketIsRefused() {
    var pair = tiered(name -> name.equals("east") ? "file:/shared" : "file:///shared/");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC))
        .hasMessageContaining("same tier.store");
  }

  private static LinkPair tiered(UnaryOperator<String> store) {
    var clusters =
        new LinkedClusters(
            2,
            Scenario.parse("faults=none nodes=1"),
            name -> {
              Map<String, String> settings = new TreeMap<>(TieredWork.SETTINGS);
              settings.put("tier.store", store.apply(name));
              return settings;
            },
            List.of("east", "west"));
    var weather = new StoreWeather(clusters.world, new Random(1), clusters.timeline, false);
    clusters.world.objectStores(
        node -> new VirtualObjectStore(clusters.world, node, new Bucket(_ -> {}), weather));
    return new LinkPair(clusters);
  }

  private static List<String> values(LinkPair pair, Site site) {
    pair.await(() -> site.values(ORDERS).size() == site.leaderReplica(ORDERS).highWatermark());
    return site.values(ORDERS);
  }

  private static long localStart(Site site) {
    return site.leaderReplica(ORDERS).hosted().log().localStartOffset();
  }

  private static void overwrite(LinkPair pair, String value) {
    pair.write(
        pair.east, ORDERS, MemoryRecords.withRecords(Compression.NONE, pair.record("a", value)));
  }

  private static void writeUntil(LinkPair pair, BooleanSupplier condition) {
    pair.await(() -> {
      pair.write(pair.east, "filler");
      pair.runSeconds(1);
      return condition.getAsBoolean();
    });
  }
}
