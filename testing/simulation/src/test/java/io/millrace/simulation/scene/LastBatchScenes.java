package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The batch that a link compares after an interruption is only in remote storage.
public final class LastBatchScenes {
  private static final LinkName ACCEPTING = new LinkName(LINK.name(), List.of("unknown"));

  private final Bucket eastBucket = new Bucket(_ -> {});
  private final Bucket westBucket = new Bucket(_ -> {});
  private final LinkPair pair =
      LinkStorageScenes.tiered(1, name -> "file:/" + name, eastBucket, westBucket)
          .mirroring(Map.of("remote.storage.enable", "true"));

  private LastBatchScenes() {}

  public static void aDifferentLastBatchIsFoundInTheMirrorsStore() {
    var scene = new LastBatchScenes();
    scene.detectAfterOutage(scene.pair.west, "This cluster cannot read");
  }

  public static void aDifferentLastBatchIsFoundInTheSourcesStore() {
    var scene = new LastBatchScenes();
    scene.detectAfterOutage(scene.pair.east, "The source cannot read");
  }

  public static void aLastBatchThatTheMirrorLostIsSkippedOnRequest() {
    var scene = new LastBatchScenes();
    scene.loseLastBatch(scene.pair.west);
    scene.skipOnRequest();
  }

  public static void aLastBatchThatTheSourceLostIsSkippedOnRequest() {
    var scene = new LastBatchScenes();
    scene.loseLastBatch(scene.pair.east);
    scene.skipOnRequest();
  }

  public static void aLastBatchThatTheSourceDeletedIsNotCompared() {
    var scene = new LastBatchScenes();
    LinkPair pair = scene.pair;
    scene.loseLastBatch(pair.west);
    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 1).maybeThrow();
    pair.await(() -> scene.mirrorEnd() == 2);
  }

  public static void theLastBatchBelowATruncationInRemoteStorageIsCompared() {
    var scene = new LastBatchScenes();
    scene.loseSourceTail();
    scene.pair.west.apply(LinkOperations.RESUME, LINK);
    scene.pair.awaitProblem(scene.pair.west, "other records in the same leader epoch");
    assertThat(scene.mirrorEnd()).isEqualTo(3);
  }

  public static void anUnreadableLastBatchBelowATruncationIsSkippedOnRequest() {
    var scene = new LastBatchScenes();
    LinkPair pair = scene.pair;
    scene.loseSourceTail();
    scene.offloadAndLose(pair.east);
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.awaitProblem(pair.west, "The source cannot read");
    assertThat(scene.mirrorEnd()).isEqualTo(3);
    scene.pauseAndResume(ACCEPTING);
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).records()).isEqualTo(1);
  }

  /// The mirror has `a, b, c` in remote storage, and the source `a, x` in the same epochs.
  private void loseSourceTail() {
    Runnable restoreSource = LostHistoryScenes.backUp(pair, pair.east);
    pair.write(pair.east, "b");
    pair.write(pair.east, "c");
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    restoreSource.run();
    pair.write(pair.east, "x");
    offload(pair.west);
  }

  private void detectAfterOutage(Site site, String problem) {
    LostHistoryScenes.pauseAndRewriteHistory(pair, "x", "y");
    Runnable restore = offloadAndLose(site);
    pair.write(pair.east, "z");
    // Consent does not cover a batch that has not been reported yet.
    pair.west.apply(LinkOperations.RESUME, ACCEPTING);
    pair.awaitProblem(pair.west, problem);
    restore.run();
    pair.awaitProblem(pair.west, "other records in the same leader epoch");
    assertThat(mirrorEnd()).isEqualTo(3);
  }

  private void loseLastBatch(Site site) {
    pair.west.apply(LinkOperations.PAUSE, LINK);
    offloadAndLose(site);
    pair.write(pair.east, "b");
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.awaitProblem(pair.west, "cannot read the last mirrored batch");
  }

  private void skipOnRequest() {
    pauseAndResume(LINK);
    assertThat(mirrorEnd()).isEqualTo(1);
    pauseAndResume(ACCEPTING);
    assertThat(mirrorEnd()).isEqualTo(2);
    assertThat(pair.west.leaderReplica(ORDERS).logStartOffset()).isZero();
    assertThat(pair.status(pair.west).problems()).isEmpty();
  }

  private void pauseAndResume(LinkName request) {
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.west.apply(LinkOperations.RESUME, request);
    pair.runSeconds(9);
  }

  /// Moves the whole log to remote storage, and deletes its segments there.
  ///
  /// @return restores the objects
  private Runnable offloadAndLose(Site site) {
    offload(site);
    Bucket bucket = site == pair.east ? eastBucket : westBucket;
    Map<String, Bucket.Stored> objects = new TreeMap<>(bucket.below(""));
    objects.keySet().removeIf(key -> !key.contains("orders"));
    assertThat(objects).isNotEmpty();
    objects.keySet().forEach(key -> bucket.delete(key, bucket.changedNanos()));
    return () -> objects.forEach(bucket::put);
  }

  private void offload(Site site) {
    var admin = new SiteAdmin(pair.clusters, site);
    admin.set("orders", "local.retention.ms", "500").maybeThrow();
    pair.await(
        () -> LinkStorageScenes.localStart(site) == site.leaderReplica(ORDERS).logEndOffset());
    admin.set("orders", "local.retention.ms", "-2").maybeThrow();
  }

  private long mirrorEnd() {
    return pair.west.leaderReplica(ORDERS).logEndOffset();
  }
}
