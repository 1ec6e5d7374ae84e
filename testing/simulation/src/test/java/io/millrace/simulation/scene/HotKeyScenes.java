package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.management.hot.TrafficOperations;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// The hot keys of a topic as its traffic changes and ends, with the default ten-minute window.
public final class HotKeyScenes {
  private static final long HALF_WINDOW_MS = 300_000;

  private final LinkedClusters clusters = new LinkedClusters(1, 1, Map.of(), "east");
  private final Site site;

  private HotKeyScenes() {
    clusters.start();
    site = clusters.site("east");
    site.createTopic("orders", 2, Map.of());
    clusters.world.runFor(LinkedClusters.SECOND);
  }

  public static void keysExpireWithTheirTraffic() {
    var scene = new HotKeyScenes();
    scene.write(0, "hot", 10);
    scene.write(1, "early", 1);
    // Only a request samples the quiet partition, here one half later than its record.
    scene.enterNextHalf();
    scene.write(0, "hot", 10);
    scene.write(1, "late", 1);
    assertThat(scene.keys()).containsExactlyInAnyOrder("hot", "early", "late");

    scene.enterNextHalf();
    assertThat(scene.keys()).containsExactly("hot", "late");
    assertThat(scene.report().idleNotice()).isNull();

    scene.enterNextHalf();
    assertThat(scene.keys()).isEmpty();
    assertThat(scene.report().idleNotice()).startsWith("No recent traffic in 2 partitions");
  }

  public static void anOldSampleIsNotAppliedToLaterTraffic() {
    var scene = new HotKeyScenes();
    scene.write(0, "hot", 10);
    scene.write(1, "rare", 1);
    assertThat(scene.keys()).containsExactly("hot", "rare");

    scene.write(1, "other", 9);
    assertThat(scene.keys()).containsExactly("hot", "other", "rare");
  }

  private void enterNextHalf() {
    long remainingMs = HALF_WINDOW_MS - clusters.world.clock().wallMs() % HALF_WINDOW_MS;
    clusters.world.runFor((remainingMs + 10_000) * LinkedClusters.MS);
  }

  private void write(int partition, String key, int records) {
    var record =
        new SimpleRecord(clusters.world.clock().wallMs(), Utils.utf8(key), new byte[20_000]);
    for (int i = 0; i < records; i++) {
      site.produce(
              new TopicPartition("orders", partition),
              MemoryRecords.withRecords(Compression.NONE, record))
          .maybeThrow();
    }
  }

  private List<String> keys() {
    return report().traffic().known().stream()
        .flatMap(partition -> partition.keys().stream())
        .map(key -> key.key().text())
        .toList();
  }

  /// Sends the request that the console and the command use.
  private HotReport report() {
    var request = new TrafficOperations.TopicRequest("orders");
    return new HotReport(site.read(TrafficOperations.TOPIC, request).topics().getFirst());
  }
}
