package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `health` names a disk only while its syncs dominate the latency of writes.
@ExtendWith(InRunLoader.class)
class SyncLatencyTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private LinkedClusters clusters;
  private Site site;

  @ParameterizedTest
  @CsvSource({"2, false, 0", "10, false, 1", "30, false, 1", "30, true, 0"})
  void aSingleNodeNamesItsSlowDisk(int syncMs, String caching, int warnings) {
    start(1, Map.of("write.caching", caching));
    setSyncMs(1, syncMs);

    assertThat(warningsAfterWrites())
        .hasSize(warnings)
        .allMatch(it -> it.text().matches(".* on broker 1 takes \\d\\d ms per sync.*"))
        .allMatch(it -> it.remedy().contains("write.caching=true"));
  }

  @Test
  void aSlowFollowerIsNamedUntilItsDiskIsFastAgain() {
    start(3, Map.of());
    int follower = site.leader(ORDERS).id() % 3 + 1;
    setSyncMs(follower, 30);
    assertThat(warningsAfterWrites())
        .flatMap(HealthReport.Entry::brokers)
        .containsExactly(follower);

    setSyncMs(follower, 2);
    clusters.world.runFor(150 * LinkedClusters.SECOND);
    assertThat(warningsAfterWrites()).isEmpty();
  }

  @Test
  void aLeaderThatWaitsMostlyForItsFollowerIsNotNamed() {
    start(3, Map.of());
    int leader = site.leader(ORDERS).id();
    setSyncMs(leader, 10);
    setSyncMs(leader % 3 + 1, 100);

    assertThat(warningsAfterWrites())
        .flatMap(HealthReport.Entry::brokers)
        .containsExactly(leader % 3 + 1);
  }

  private void start(int nodes, Map<String, String> topic) {
    var properties = Map.of("default.replication.factor", Integer.toString(nodes));
    clusters = new LinkedClusters(1, nodes, properties, "east").start();
    site = clusters.site("east");
    site.createTopic(ORDERS.topic(), 1, topic);
  }

  private void setSyncMs(int broker, int ms) {
    site.cluster
        .nodes()
        .get(broker - 1)
        .machine()
        .disk()
        .faults()
        .syncNanos(ms * LinkedClusters.MS);
  }

  private List<HealthReport.Entry> warningsAfterWrites() {
    for (int i = 0; i < 100; i++) {
      assertThat(site.produce(ORDERS, "order")).isEqualTo(Errors.NONE);
    }
    HealthReport health = site.read(HealthReport.OPERATION, new NoParameters());
    assertThat(health.strictlyHealthy()).as(health.toString()).isTrue();
    return health.problems().stream().filter(it -> it.kind().equals("sync_latency")).toList();
  }
}
