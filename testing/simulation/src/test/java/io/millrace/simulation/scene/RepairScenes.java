package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.admin.health.HealthReport;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;

/// Repairs in a cluster with a broker that cannot report its disks in heartbeats.
public final class RepairScenes {
  private RepairScenes() {}

  public static void healthNamesARunningBrokerWhoseDiskUsageIsUnknown() {
    var c = new TrashCluster(1, Map.of("balancer.mode", "repair"), Map.of());
    c.admin.registerKafkaBroker().maybeThrow();
    c.run(1);
    assertThat(unavailable(c)).as("while it is fenced").isEmpty();

    long epoch = c.site.cluster.image().cluster().broker(9).epoch();
    for (int second = 0; second < 25; second++) {
      c.admin.sendToController(
          new BrokerHeartbeatRequestData()
              .setBrokerId(9)
              .setBrokerEpoch(epoch)
              .setCurrentMetadataOffset(c.site.cluster.image().offset()));
      c.run(1);
    }
    assertThat(unavailable(c)).singleElement().asString().contains("brokers [9]");

    c.run(30);
    assertThat(unavailable(c)).as("after its session has expired").isEmpty();
  }

  private static List<String> unavailable(TrashCluster c) {
    return c.site.read(HealthReport.OPERATION, new Operation.NoParameters()).problems().stream()
        .filter(it -> it.kind().equals("repair_unavailable"))
        .map(HealthReport.Entry::text)
        .toList();
  }
}
