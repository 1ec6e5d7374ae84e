package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkStorageScenes.localStart;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.simulation.bucket.Bucket;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A former primary heals, uploads the new primary's records, and is then restored to a snapshot in
/// which its own diverged records were only in remote storage.
public final class UndoneHealingScenes {
  private static final TopicPartition SIDE = new TopicPartition("orders.diverged", 0);

  private final LinkPair pair;

  private UndoneHealingScenes(String deleteDelayMs) {
    pair =
        LinkStorageScenes.tiered(
                1, name -> "file:/" + name, new Bucket(_ -> {}), new Bucket(_ -> {}))
            .mirroring(
                Map.of(
                    "remote.storage.enable",
                    "true",
                    "local.retention.ms",
                    "500",
                    "file.delete.delay.ms",
                    deleteDelayMs));
    pair.clusters.isolate(pair.east);
    pair.await(() -> localStart(pair.east) == 1);
    pair.write(pair.east, "diverged");
    pair.await(() -> localStart(pair.east) == 2);
    pair.runSeconds(3);
    Runnable restore = LostHistoryScenes.backUp(pair, pair.east);
    pair.failOver();
    pair.write(pair.west, "b");
    pair.heal();
    pair.await(() -> pair.east.values(ORDERS).contains("b") && localStart(pair.east) == 2);
    pair.runSeconds(5);
    restore.run();
    pair.runSeconds(8);
  }

  public static void divergedSegmentsThatStillExistAreServedAndSavedAgain() {
    LinkPair pair = new UndoneHealingScenes("60000").pair;
    pair.runSeconds(70);
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "diverged");

    healAgain(pair);

    assertThat(pair.east.values(SIDE)).containsExactly("diverged");
  }

  public static void divergedSegmentsThatWereDeletedAreReportedUntilATrim() {
    LinkPair pair = new UndoneHealingScenes("100").pair;
    pair.await(() -> problems(pair).contains("remote_unreadable"));
    pair.write(pair.east, "after the restore");

    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 2).maybeThrow();
    pair.await(() -> !problems(pair).contains("remote_unreadable"));
    healAgain(pair);

    assertThat(pair.east.values(SIDE)).containsExactly("after the restore");
    assertThat(problems(pair)).doesNotContain("remote_unreadable");
  }

  private static void healAgain(LinkPair pair) {
    pair.west.apply(LinkOperations.REVERSE, LINK);
    pair.await(() -> pair.east.values(ORDERS).equals(List.of("a", "b")));
  }

  private static List<String> problems(LinkPair pair) {
    return pair.east.read(HealthReport.OPERATION, new NoParameters()).problems().stream()
        .map(HealthReport.Entry::kind)
        .toList();
  }
}
