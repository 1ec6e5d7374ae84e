package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.CaptureHeartbeat;
import io.millrace.admin.report.ConnectReport;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Broker 1 leads the status topics of two Connect clusters, and broker 2 coordinates their groups.
class ConnectWorkersTest {
  private static final TopicPartition A = new TopicPartition("a-connect-status", 0);
  private static final TopicPartition B = new TopicPartition("b-connect-status", 0);

  private final ClusterReport<ConnectReport> report =
      ClusterReport.of(1, new ConnectReport(List.of(), List.of(A, B), List.of(), false));

  @Test
  void reportsOnlyTheClusterWithoutWorkers() {
    report.brokers().put(2, new ConnectReport(List.of(), List.of(), List.of(A.topic()), false));
    assertThat(ConnectHealth.problems(report, cause -> cause))
        .flatMap(Problem::partitions)
        .containsExactly(B);
  }

  @Test
  void workersWithAnUnknownTopicMayServeAnyCluster() {
    report.brokers().put(2, new ConnectReport(List.of(), List.of(), List.of(), true));
    assertThat(ConnectHealth.problems(report, cause -> cause)).isEmpty();
  }

  @Test
  void aRunningCaptureIsStalledAfterAMinuteWithoutAHeartbeat() {
    report
        .brokers()
        .put(
            1,
            new ConnectReport(
                List.of(), List.of(), List.of(), true, List.of("idle", "silent"), List.of()));
    var silent = heartbeat("silent", 60_001);
    report
        .brokers()
        .put(
            2,
            new ConnectReport(
                List.of(),
                List.of(),
                List.of(),
                true,
                List.of(),
                List.of(heartbeat("idle", 60_000), heartbeat("paused", 90_000), silent)));
    assertThat(ConnectHealth.problems(report, cause -> cause))
        .flatMap(Problem::partitions)
        .containsExactly(silent.partition());
  }

  private static CaptureHeartbeat heartbeat(String capture, long ageMs) {
    return new CaptureHeartbeat(
        new TopicPartition(capture + CaptureHeartbeat.TOPIC_SUFFIX, 0), ageMs, null);
  }

  @Test
  void isSkippedWithoutTheCoordinator() {
    report.unavailable().put(2, "timed out");
    assertThatThrownBy(() -> ConnectHealth.problems(report, cause -> cause))
        .hasMessage("broker 2: timed out");
  }
}
