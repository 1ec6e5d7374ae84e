package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.cluster.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// All nodes start with a clock that is ahead, which looks like a long downtime.
public final class ClockJumpScenes {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final int FIRST_RETENTION_SECONDS = 45;

  private ClockJumpScenes() {}

  private static void restartAfter(TrashCluster c, Duration jump) {
    c.site.cluster.nodes().forEach(SimulatedNode::stop);
    c.run(10);
    c.site.cluster.nodes().forEach(node -> node.machine().jumpClock(jump.toMillis()));
    c.startStoppedNodes();
  }

  public static void recordsAndEarlierEntriesCanBeRestoredAfterTheCorrection() {
    for (int nodes : List.of(1, 3)) {
      var c = new TrashCluster(nodes, Map.of(), Map.of());
      c.write(10);
      List<String> written = read(c.site, ORDERS);
      c.site.createTopic("deleted", 1, Map.of());
      c.delete("deleted");

      restartAfter(c, YEAR);
      // This start sees no jump.
      c.powerCycle();
      c.run(400);
      assertThat(read(c.site, ORDERS)).isEmpty();
      assertThat(c.causes()).containsExactlyInAnyOrder("retention", "topic_deletion");

      restartAfter(c, YEAR.negated());
      c.restore("orders", "copy");
      c.expect(COPY, written);
    }
  }

  public static void theTrashEmptiesIfTheNewTimeLasts() {
    var c = new TrashCluster(1, Map.of(), Map.of());
    c.write(10);
    restartAfter(c, YEAR);
    c.run(FIRST_RETENTION_SECONDS);
    assertThat(c.causes()).containsExactly("retention");

    restartAfter(c, Duration.ofHours(13));
    restartAfter(c, Duration.ofHours(13));
    c.run(5);
    assertThat(c.causes()).isEmpty();
  }

  public static void retentionIsFinalAfterANightOfDowntime() {
    var c = new TrashCluster(1, Map.of(), Map.of("retention.ms", "3600000"));
    c.write(10);
    restartAfter(c, Duration.ofHours(16));
    c.run(FIRST_RETENTION_SECONDS);
    assertThat(read(c.site, ORDERS)).isEmpty();
    assertThat(c.causes()).isEmpty();
  }
}
