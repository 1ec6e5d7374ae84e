package io.millrace.console.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.admin.health.QuorumView;
import io.millrace.console.TestNodes;
import io.millrace.console.report.Reports;
import io.millrace.server.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DedicatedControllerTest {

  @Test
  void aConsoleOnAControllerGetsHealthAndReportsFromTheBrokers(@TempDir Path dir) throws Exception {
    try (Node controller =
            TestNodes.start(
                dir.resolve("controller"),
                Map.of(
                    "node.id",
                    "9",
                    "process.roles",
                    "controller",
                    "listeners",
                    "CONTROLLER://127.0.0.1:0"),
                List.of());
        Node _ =
            TestNodes.start(
                dir.resolve("broker"),
                Map.of(
                    "process.roles",
                    "broker",
                    "listeners",
                    "PLAINTEXT://127.0.0.1:0",
                    "controller.quorum.bootstrap.servers",
                    "127.0.0.1:" + controller.ports().get(new ListenerName("CONTROLLER"))),
                List.of())) {
      Reports reports = new Reports(controller.view());
      // The controller's image may show the broker later than the broker's own does.
      assertTimeoutPreemptively(
          Duration.ofMinutes(1),
          () -> {
            while (!reports.traffic().containsKey(1)) {
              Thread.yield();
            }
          });

      Cluster cluster = new Cluster(controller.view(), reports);

      assertThat(cluster.quorum()).map(QuorumView::leader).contains(9);
      assertThat(cluster.diagnosis(_ -> true).skipped()).isEmpty();
    }
  }
}
