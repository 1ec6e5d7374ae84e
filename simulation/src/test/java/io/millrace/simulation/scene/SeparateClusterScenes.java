package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Several clusters without links.
public final class SeparateClusterScenes {

  private SeparateClusterScenes() {}

  public static void clustersInOneWorldAreIndependent() {
    var clusters = new LinkedClusters(1, 1, Map.of(), "east", "west", "north").start();
    var orders = new TopicPartition("orders", 0);
    clusters.isolate(clusters.site("east"));

    for (Site site : clusters.sites()) {
      site.createTopic("orders", 1, Map.of());
      assertThat(site.produce(orders, site.name)).isEqualTo(Errors.NONE);
    }

    for (Site site : clusters.sites()) {
      assertThat(site.values(orders)).containsExactly(site.name);
    }
    assertThat(clusters.sites()).map(site -> site.cluster.clusterId()).doesNotHaveDuplicates();
    assertThat(clusters.sites()).map(site -> site.topicId("orders")).doesNotHaveDuplicates();
  }
}
