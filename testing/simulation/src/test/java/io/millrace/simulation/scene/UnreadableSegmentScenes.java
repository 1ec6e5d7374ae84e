package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkStorageScenes.localStart;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.simulation.bucket.Bucket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// The remedies for missing and damaged remote segments. East has one segment per offset: the
/// mirrored `a`, then `x`, `y` and `z`.
public final class UnreadableSegmentScenes {
  private static final TopicPartition SIDE = new TopicPartition("orders.diverged", 0);

  private final Bucket bucket = new Bucket(_ -> {});
  private final LinkPair pair;

  private UnreadableSegmentScenes(String policy) {
    pair =
        LinkStorageScenes.tiered(1, name -> "file:/" + name, bucket, new Bucket(_ -> {}))
            .mirroring(
                Map.of(
                    "remote.storage.enable", "true",
                    "local.retention.ms", "500",
                    "cleanup.policy", policy,
                    "min.compaction.lag.ms", "3600000"));
    pair.clusters.isolate(pair.east);
    awaitOffload();
    for (String value : List.of("x", "y", "z")) {
      pair.write(pair.east, value);
      awaitOffload();
    }
  }

  public static void healingSkipsUnreadableSegmentsOnlyWithConsent() {
    var scene = new UnreadableSegmentScenes("delete");
    scene.delete(1);
    scene.damage(3);
    scene.failOverUntil("2 offset(s) from 1 to 3");
    scene.resume("unknown");
    scene.pair.runSeconds(5);
    assertThat(scene.pair.east.leaderReplica(ORDERS).logEndOffset()).isEqualTo(4);

    scene.resume("loses-records");

    scene.expectHealed(2, "y");
  }

  public static void healingSkipsUnreadableSegmentsOnBothSidesOfTheDivergence() {
    var scene = new UnreadableSegmentScenes("compact");
    scene.delete(0);
    scene.delete(2);
    scene.failOverUntil("--accept unknown");
    // Consent does not cover offsets that have not been reported yet.
    scene.resume("unknown", "loses-records");
    scene.pair.runSeconds(10);
    scene.pair.awaitProblem(scene.pair.east, "1 offset(s) from 2 to 2");

    scene.resume("loses-records");

    scene.expectHealed(1, "x", "z");
  }

  public static void healingSavesAnUnreadableSegmentThatIsPutBack() {
    var scene = new UnreadableSegmentScenes("delete");
    var object = scene.segment(2);
    scene.delete(2);
    scene.failOverUntil("Put the objects back");

    scene.bucket.put(object.getKey(), object.getValue());

    scene.expectHealed(0, "x", "y", "z");
  }

  public static void aTrimClearsAnUnreadableSegmentOfACompactedTopic() {
    var scene = new UnreadableSegmentScenes("compact");
    LinkPair pair = scene.pair;
    scene.damage(1);
    pair.east.fetch(ORDERS, 1, IsolationLevel.READ_UNCOMMITTED);
    pair.await(() -> scene.health().contains("(offsets 1 to 1)"));
    assertThat(scene.health()).contains("remote_unreadable", "cleanup.policy=compact,delete");

    var admin = new SiteAdmin(pair.clusters, pair.east);
    admin.set("orders", "retention.ms", "-1").maybeThrow();
    admin.set("orders", "cleanup.policy", "compact,delete").maybeThrow();
    admin.deleteRecords(ORDERS, 2).maybeThrow();
    admin.set("orders", "cleanup.policy", "compact").maybeThrow();

    pair.await(() -> !scene.health().contains("remote_unreadable"));
    pair.await(() -> pair.east.values(ORDERS).equals(List.of("y", "z")));
  }

  private void awaitOffload() {
    pair.await(() -> localStart(pair.east) == pair.east.leaderReplica(ORDERS).logEndOffset());
  }

  private Map.Entry<String, Bucket.Stored> segment(long offset) {
    return bucket.below("").entrySet().stream()
        .filter(it -> it.getKey().matches(".*/orders/.*/0{19}" + offset + "-.*\\.log"))
        .map(Map.Entry::copyOf)
        .findFirst()
        .orElseThrow();
  }

  private void delete(long offset) {
    bucket.delete(segment(offset).getKey(), bucket.changedNanos());
  }

  private void damage(long offset) {
    Bucket.Stored intact = segment(offset).getValue();
    int size = intact.content().remaining();
    ByteBuffer bytes = ByteBuffer.allocate(size).put(intact.content().duplicate()).flip();
    bytes.put(size - 1, (byte) ~bytes.get(size - 1));
    bucket.put(
        segment(offset).getKey(),
        new Bucket.Stored(bytes, true, intact.writer(), intact.sentNanos(), intact.arrivedNanos()));
  }

  private void failOverUntil(String problem) {
    pair.restartLeader(pair.east);
    pair.failOver();
    pair.write(pair.west, "b");
    pair.clusters.heal();
    pair.await(() -> pair.status(pair.east) != null);
    pair.awaitProblem(pair.east, problem);
  }

  private void resume(String... accepted) {
    pair.east.apply(LinkOperations.PAUSE, LINK);
    pair.east.apply(LinkOperations.RESUME, new LinkName(LINK.name(), List.of(accepted)));
  }

  private void expectHealed(long unreadable, String... saved) {
    pair.await(() -> pair.east.leaderReplica(ORDERS).logEndOffset() == 2);
    pair.runSeconds(5);
    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
    assertThat(pair.east.values(SIDE)).containsExactly(saved);
    assertThat(health()).doesNotContain("remote_unreadable");
    LinkReport report = pair.west.read(LinkOperations.REPORT, LINK);
    assertThat(report.tails()).map(SavedTail::unreadableOffsets).containsExactly(unreadable);
    assertThat(report.complete()).isEqualTo(unreadable == 0);
  }

  private String health() {
    return pair.east.read(HealthReport.OPERATION, new NoParameters()).problems().toString();
  }
}
